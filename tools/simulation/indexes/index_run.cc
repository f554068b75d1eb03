#include "tools/simulation/indexes/index_run.h"

#include <chrono>
#include <utility>

#include "base/text.h"
#include "tools/simulation/checkers/entries_checker.h"
#include "tools/simulation/history/ordered_buckets.h"
#include "tools/simulation/indexes/row_texts.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kRowRetryPause = std::chrono::milliseconds(200);
constexpr Duration kIndexChangePauseMax = std::chrono::seconds(12);
constexpr Duration kLookAtEntriesPause = std::chrono::milliseconds(250);
constexpr Duration kIndexesServeWithin = std::chrono::minutes(3);
constexpr Duration kPageJudgedAfter = RingHistory::kSeenLate + std::chrono::milliseconds(100);
constexpr uint64_t kRowBurstMax = 20;
constexpr size_t kPagesOfScanMax = 5;

std::string row_page_text(const ClientScan& scan, const std::string& site) {
  return cat("the page of ", scan.index.name, " (equal '", short_list(scan.index.equal), "', from '",
             scan.from, "', until '", scan.until, "', after '", scan.after, "', limit ", scan.limit,
             scan.reverse ? ", reverse" : "", site.empty() ? "" : ", in site " + site, ")");
}

}  // namespace

IndexRun::IndexRun(RegisterRun::Cluster cluster, Settings settings)
    : cluster_(cluster), settings_(std::move(settings)), random_(settings_.seed) {
  for (const auto& node : cluster_.nodes) {
    clients_.push_back(
        std::make_unique<SimulatedClient>(cluster_.world, cluster_.network,
                                          SimulatedClient::Settings{.name = cat("i", clients_.size() + 1),
                                                                    .nodes = node->client_addresses(),
                                                                    .route = false,
                                                                    .seed = random_.next(),
                                                                    .credentials = settings_.credentials}));
  }
  add_bucket({.name = "rows"});
  add_bucket({.name = "rows-lww", .conflict = "lww"});
  if (settings_.ordered)
    add_bucket({.name = std::string(kOrderedRowBucket), .separator = separator_text(kGroupSeparator)});
  if (settings_.sites) add_bucket({.name = "rows-local", .scope = Scope::kLocal});
  if (settings_.lapses != nullptr) add_bucket({.name = "rows-consistent", .conflict = "consistent"});
  create_next_bucket();
}

void IndexRun::add_bucket(BucketInfo bucket) {
  bucket.indexes[row_index_name(false)] = row_index_fields(false);
  const bool is_consistent = bucket.conflict == "consistent";
  const bool hashes = is_consistent || (settings_.updates && bucket.conflict == "siblings");
  buckets_.emplace_back(cluster_, RowBucket::Settings{std::move(bucket), hashes,
                                                      is_consistent && settings_.atomic, settings_.lapses});
}

std::vector<std::string> IndexRun::client_names() const {
  std::vector<std::string> names;
  for (const auto& client : clients_) names.push_back(client->name());
  return names;
}

// Runs the action after a random pause, but only while the clients are at work.
void IndexRun::within(Duration most, const std::function<void()>& action) {
  cluster_.world.events.after(Duration(1 + random_.below(most.count())), [this, most, action] {
    if (settings_.may_write()) return action();
    if (!is_set_up()) within(most, action);
  });
}

// A call to a node that doesn't serve tests little, so such a node is mostly passed over.
size_t IndexRun::any_node() {
  size_t node = random_.below(clients_.size());
  for (int draws = 1; draws < 4 && !cluster_.nodes[node]->serving(); ++draws)
    node = random_.below(clients_.size());
  return node;
}

// Returns the site of a local request. Most requests keep the scope of their bucket.
std::string IndexRun::choose_scope(const RowBucket& bucket, size_t node, AskedScope& scope) {
  if (!settings_.sites || bucket.is_consistent()) return "";
  if (random_.one_in(5)) scope.scope = random_.one_in(2) ? Scope::kLocal : Scope::kGlobal;
  return scope.scope.value_or(bucket.info().scope) == Scope::kLocal ? cluster_.nodes[node]->site() : "";
}

// The reply is handled in an event of its own, because it may lead to a request of the same client.
void IndexRun::submit(size_t node, const ClientRequest::Body& request, const ClientPool::Done& done) {
  clients_[node]->submit({request, SimulatedNode::kAnsweredWithin}, [this, done](const ClientReply& reply) {
    cluster_.world.events.after(Duration(), [done, reply] { done(ClientReply(reply)); });
  });
  clients_[node]->end_turn();
}

void IndexRun::remark(const RowBucket& bucket, const std::string& text) const {
  if (cluster_.world.trace.has_text())
    cluster_.world.trace.remark(now(), "indexes", bucket.info().name, text);
}

void IndexRun::broken(const std::string& invariant, const std::string& what) {
  if (!violation_) violation_ = Violation{invariant, what};
}

// ---- The operator

void IndexRun::create_next_bucket() {
  if (is_set_up()) {
    act();
    change_index();
    return look_at_disks();
  }
  within(kRowRetryPause, [this] {
    submit(any_node(), ClientCreateBucket{buckets_[buckets_made_].info()}, [this](const ClientReply& reply) {
      // A try whose answer was lost may have made it.
      if (reply.status.ok() || reply.status.reason() == StatusReason::kBucketExists) ++buckets_made_;
      create_next_bucket();
    });
  });
}

// It drops an index that exists, and creates one that doesn't. Half of the dropped ones come back at once.
void IndexRun::change_index() {
  within(kIndexChangePauseMax, [this] {
    const RowBucket& bucket = buckets_[random_.below(buckets_.size())];
    const bool is_by_rank = random_.one_in(2);
    const std::string name = row_index_name(is_by_rank);
    const BucketDescription* present = cluster_.rings.newest()->description().find_bucket(bucket.info().name);
    const bool drops = present != nullptr && present->find_index(name) != nullptr;
    ClientChangeBucket create{bucket.info().name, {.indexes = {{name, row_index_fields(is_by_rank)}}}};
    ClientChangeBucket first = create;
    if (drops) first.change.indexes[name].clear();
    remark(bucket, cat(drops ? "drops " : "creates ", name));
    submit(any_node(), first, [this, drops, create](const ClientReply& reply) {
      if (!reply.status.ok()) return;
      cluster_.world.sightings.saw(drops ? sighting::kIndexDropped : sighting::kIndexCreated);
      if (drops && random_.one_in(2) && settings_.may_write())
        submit(any_node(), create, [](const ClientReply&) {});
    });
    change_index();
  });
}

// ---- The clients

void IndexRun::act() {
  RowBucket& bucket = buckets_[random_.below(buckets_.size())];
  if (random_.one_in(3)) {
    read_page(any_scan(bucket));
  } else {
    for (uint64_t left = random_.one_in(30) ? kRowBurstMax : 1; left > 0; --left) write(bucket);
  }
  within(Duration(static_cast<int64_t>(2e6 / settings_.calls_per_second)), [this] { act(); });
}

void IndexRun::write(RowBucket& bucket) {
  const size_t node = any_node();
  AskedScope scope;
  const std::string site = choose_scope(bucket, node, scope);
  RowBucket::Request request = bucket.any_write(site, random_);
  request.put.scope = scope;
  const auto* value = std::get_if<PutValue>(&request.put.change);
  std::string text =
      cat(request.put.traits().name, " ", value == nullptr ? "" : value->bytes, " at n", node + 1);
  for (const RowBucket::WriteName& name : request.writes) text += cat(", ", name.key, " #", name.number);
  remark(bucket, text);
  submit(node, request.put, [this, &bucket, writes = request.writes, text](const ClientReply& reply) {
    remark(bucket, cat(text, ": ", reply.status.to_string()));
    bucket.on_reply(writes, reply);
  });
}

IndexRun::Scan IndexRun::any_scan(RowBucket& bucket) {
  const auto any_value = [this](bool is_rank) {
    return static_cast<int64_t>(random_.below(is_rank ? 5 : 3)) + (is_rank ? -2 : 'a');
  };
  const BucketDescription* present = cluster_.rings.newest()->description().find_bucket(bucket.info().name);
  RowPage page{.is_by_rank = random_.one_in(2)};
  if (present != nullptr && present->find_index(row_index_name(page.is_by_rank)) == nullptr)
    page.is_by_rank = !page.is_by_rank;
  if (!random_.one_in(3)) page.equal = any_value(page.is_by_rank);
  const bool bounds_rank = page.is_by_rank != page.equal.has_value();
  if (random_.one_in(3)) page.from = any_value(bounds_rank);
  if (random_.one_in(3)) page.until = any_value(bounds_rank) + 1;
  page.reverse = random_.one_in(2);
  page.limit = random_.one_in(8) ? 0 : 1 + random_.below(8);
  Scan scan{&bucket, page, scan_for(bucket.info().name, page), "", any_node(), kPagesOfScanMax};
  scan.request.values = !random_.one_in(4);
  scan.site = choose_scope(bucket, scan.node, scan.request.scope);
  return scan;
}

void IndexRun::read_page(Scan scan) {
  if (scan.site.empty() && scan.request.scope.scope != Scope::kLocal) scan.node = any_node();
  scan.page.invoked = cluster_.history.mark();
  remark(*scan.bucket, cat("asks n", scan.node + 1, " for ", row_page_text(scan.request, scan.site)));
  submit(scan.node, scan.request, [this, scan, invoked_at = now()](const ClientReply& reply) {
    if (!reply.status.ok()) return on_failed_page(scan, reply.status);
    on_page(scan, invoked_at, std::get<ScanPage>(reply.body));
  });
}

void IndexRun::on_page(Scan scan, Time invoked_at, const ScanPage& answer) {
  RowPage page = scan.page;
  page.completed = cluster_.history.mark();
  const std::string text = row_page_text(scan.request, scan.site);
  if (!read_rows(answer, page)) return broken("I18", cat(text, " has a malformed cursor or value"));
  std::string keys;
  for (const ScanEntry& entry : answer.entries) keys += " " + entry.key;
  remark(*scan.bucket, cat(text, " lists", keys));
  const RowBucket::Reading reading{scan.site, invoked_at, now()};
  cluster_.world.events.after(kPageJudgedAfter, [this, bucket = scan.bucket, page, reading, text] {
    const RowVerdict verdict = bucket->check(page, reading);
    cluster_.world.sightings.saw(sighting::kIndexPageJudged);
    cluster_.world.sightings.saw(sighting::kIndexKeyOwed, verdict.keys_owed);
    if (verdict.wrong) broken("I18", cat("bucket ", bucket->info().name, ": ", text, " ", *verdict.wrong));
  });
  if (!page.end && scan.is_demanded) --scans_demanded_;
  if (!page.end || (!scan.is_demanded && (--scan.pages_left == 0 || !settings_.may_write()))) return;
  // Some scans leave the rest of their page, and continue behind one of its rows.
  const size_t row = random_.one_in(4) ? random_.below(page.rows.size() + 1) : page.rows.size();
  scan.page.after = row < page.rows.size() ? page.rows[row].position : page.end;
  scan.request.after = row < page.rows.size() ? answer.entries[row].cursor : answer.after;
  read_page(std::move(scan));
}

void IndexRun::on_failed_page(const Scan& scan, const Status& status) {
  const std::string text = cat(row_page_text(scan.request, scan.site), " has got ", status.to_string());
  remark(*scan.bucket, text);
  last_failure_ = status;
  const bool meets_build = status.reason() == StatusReason::kIndexBuilding;
  cluster_.world.sightings.saw(meets_build ? sighting::kIndexBuildMet : sighting::kIndexPageFailed);
  // A cursor ends with its index, and a site may not have joined yet.
  const bool may_be_invalid =
      status.reason() == StatusReason::kNoSuchIndex || !scan.request.after.empty() || !scan.site.empty();
  if (status.code() == StatusCode::kInvalidArgument && !may_be_invalid) broken("honest answers", text);
  if (scan.is_demanded) cluster_.world.events.after(kRowRetryPause, [this, scan] { read_page(scan); });
}

void IndexRun::demand_scans(const Pass& pass) {
  for (RowBucket& bucket : buckets_) {
    const BucketDescription* present = cluster_.rings.newest()->description().find_bucket(bucket.info().name);
    for (const bool is_by_rank : {false, true}) {
      if (present == nullptr || present->find_index(row_index_name(is_by_rank)) == nullptr) continue;
      const RowPage page{.is_by_rank = is_by_rank};
      Scan scan{
          .bucket = &bucket, .page = page, .request = scan_for(present->name, page), .is_demanded = true};
      scan.request.values = true;
      if (settings_.sites && !bucket.is_consistent()) scan.request.scope.scope = Scope::kGlobal;
      ++scans_demanded_;
      read_page(std::move(scan));
    }
  }
  for (const Time give_up_at = now() + kIndexesServeWithin; scans_demanded_ > 0;) {
    if (now() >= give_up_at) broken("L6", cat("an index can't be scanned: ", last_failure_.to_string()));
    if (!pass(kRowRetryPause)) return;
  }
  pass(kPageJudgedAfter);
}

// ---- The disks

bool IndexRun::has_exact_entries(const SimulatedNode& node) {
  if (!node.serving()) return false;
  const EntriesVerdict verdict = check_index_entries(node.disk());
  if (verdict.violation) broken("I19", cat(node.name(), ": ", verdict.violation->what));
  if (verdict.is_checked) cluster_.world.sightings.saw(sighting::kIndexEntriesCompared);
  // Only a check is sure to find a damaged file, and none runs without an index.
  return verdict.is_checked || (verdict.is_damaged && node.life()->ring().description().index_count() == 0);
}

void IndexRun::look_at_disks() {
  has_exact_entries(*cluster_.nodes[any_node()]);
  cluster_.world.events.after(kLookAtEntriesPause, [this] { look_at_disks(); });
}

void IndexRun::demand_entries(const SimulatedNode& node, const Pass& pass) {
  for (const Time give_up_at = now() + kIndexesServeWithin; !has_exact_entries(node);) {
    if (now() >= give_up_at) broken("I19", cat(node.name(), " doesn't end the check of its indexes"));
    if (!pass(kRowRetryPause)) return;
  }
}

}  // namespace ringkv::simulation
