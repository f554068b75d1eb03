#include "tools/simulation/indexes/row_bucket.h"

#include <algorithm>
#include <chrono>
#include <utility>

#include "base/requests/atomic_codec.h"
#include "base/requests/update_codec.h"
#include "base/text.h"
#include "tools/simulation/history/ordered_buckets.h"
#include "tools/simulation/indexes/row_texts.h"

namespace ringkv::simulation {
namespace {

// Keys are written for a short time only, because a lost disk excuses all that were in use before.
constexpr size_t kRowKeysInUse = 6;
constexpr uint64_t kRowTtlMsMax = 30'000;
// Twice the bound within which a node's time needn't be corrected.
constexpr Duration kRowClocksDiffer = std::chrono::seconds(10);

RowFields any_row_fields(Random& random) {
  return {'a' + static_cast<int64_t>(random.below(3)), static_cast<int64_t>(random.below(5)) - 2};
}

bool holds_row_hash(const std::string& key) { return key.ends_with("h"); }

}  // namespace

RowBucket::RowBucket(RegisterRun::Cluster cluster, Settings settings)
    : cluster_(cluster), settings_(std::move(settings)) {}

std::string RowBucket::any_key(Random& random) {
  if (!names_.empty() && !random.one_in(3)) {
    const size_t choices = random.one_in(8) ? names_.size() : std::min(names_.size(), kRowKeysInUse);
    return names_[names_.size() - 1 - random.below(choices)];
  }
  std::string name = cat("g", random.below(3), kGroupSeparator, names_.size());
  if (settings_.hashes && random.one_in(5)) name += "h";
  keys_[name].token = token_of(group_in_run(info().name, name));
  return names_.emplace_back(std::move(name));
}

RowBucket::WriteName RowBucket::begin_write(const std::string& key, const std::string& site,
                                            std::optional<RowFields> fields) {
  std::vector<RowWrite>& writes = keys_.at(key).writes;
  RowWrite write{fields, cluster_.history.mark()};
  for (size_t earlier = 0; earlier < writes.size() && is_consistent(); ++earlier) {
    if (writes[earlier].acknowledged != kNever) write.replaces.insert(earlier);
  }
  writes.push_back(std::move(write));
  circumstances_[key].push_back({site, cluster_.world.events.now()});
  return {key, writes.size() - 1};
}

RowBucket::Request RowBucket::any_write(const std::string& site, Random& random) {
  if (settings_.atomic && random.one_in(3)) return any_atomic_write(random);
  const std::string key = any_key(random);
  const size_t number = keys_.at(key).writes.size();
  std::optional<RowFields> fields = any_row_fields(random);
  ClientPut put{.bucket = info().name, .key = key};
  if (number > 0 && random.one_in(6)) {
    fields.reset();
    put.change = Delete();
  } else if (holds_row_hash(key)) {
    put.change = EncodedUpdate{encode_update(row_hash(number, *fields), /*keep_going=*/false)};
    if (!is_consistent()) fields.reset();
  } else {
    if (random.one_in(12)) fields.reset();
    put.change = PutValue{row_json(number, fields)};
    if (random.one_in(6)) put.ttl_ms = 1 + random.below(kRowTtlMsMax);
  }
  put.primary = !is_consistent() && random.one_in(2);
  Request request{put, {begin_write(key, site, fields)}};
  if (put.ttl_ms) circumstances_[key].back().ttl = std::chrono::milliseconds(*put.ttl_ms);
  if (!is_consistent() && !holds_row_hash(key)) choose_context(request, random);
  return request;
}

// Most writes take the context of the last receipt. The others become siblings, or read their key first.
void RowBucket::choose_context(Request& request, Random& random) {
  ClientPut& put = request.put;
  std::vector<RowWrite>& writes = keys_.at(put.key).writes;
  if (!put.is_delete() && info().conflict == "siblings" && random.one_in(5)) {
    put.context = "";
    writes.back().is_sibling = true;
    return;
  }
  for (size_t earlier = random.one_in(5) ? 0 : writes.size(); earlier-- > 0;) {
    const std::string& context = circumstances_[put.key][earlier].context;
    if (context.empty()) continue;
    put.context = context;
    writes.back().replaces = writes[earlier].replaces;
    writes.back().replaces.insert(earlier);
    return;
  }
  put.read_first = true;
}

// Some have a false condition, so that their intents are removed again.
RowBucket::Request RowBucket::any_atomic_write(Random& random) {
  std::vector<AtomicEntry> entries;
  std::vector<WriteName> writes;
  for (const std::string& key : std::set{any_key(random), any_key(random), any_key(random)}) {
    const RowFields fields = any_row_fields(random);
    const bool removes = random.one_in(6);
    const size_t number =
        writes.emplace_back(begin_write(key, "", removes ? std::nullopt : std::optional(fields))).number;
    entries.push_back(removes               ? AtomicEntry::remove(key)
                      : holds_row_hash(key) ? AtomicEntry::update(key, row_hash(number, fields))
                                            : AtomicEntry::put(key, row_json(number, fields)));
  }
  if (random.one_in(5)) entries.push_back(AtomicEntry::check("z/absent", {.if_revision = 1}));
  return {*atomic_put(entries, info().name), std::move(writes)};
}

void RowBucket::on_reply(const std::vector<WriteName>& writes, const ClientReply& reply) {
  const auto* receipt = reply.status.ok() ? std::get_if<PutReceipt>(&reply.body) : nullptr;
  const auto is_synced = [](const Acknowledgement& ack) {
    return ack.kind == Acknowledgement::Kind::kSynced;
  };
  for (const WriteName& name : writes) {
    RowWrite& write = keys_.at(name.key).writes[name.number];
    write.has_failed = !reply.status.ok() && reply.status.code() != StatusCode::kUnknownOutcome;
    if (receipt == nullptr) continue;
    write.acknowledged = cluster_.history.mark();
    Circumstances& circumstances = circumstances_[name.key][name.number];
    circumstances.acknowledged_at = cluster_.world.events.now();
    circumstances.context = receipt->context.bytes();
    circumstances.is_synced =
        is_consistent() ||
        (!receipt->acks.empty() && std::all_of(receipt->acks.begin(), receipt->acks.end(), is_synced));
  }
}

bool RowBucket::may_have_lost(const std::string& name, const RowKey& key, Step until) const {
  const Step since = key.writes.front().invoked;
  const std::vector<DiskLoss>& losses = cluster_.history.disk_losses();
  if (std::any_of(losses.begin(), losses.end(),
                  [since](const DiskLoss& loss) { return loss.noticed > since; }))
    return true;
  if (!is_consistent()) return false;
  const std::optional<Lapses::Lapse> lapse = settings_.lapses->first_after(
      cluster_.rings.newest()->partition(group_in_run(info().name, name)), since);
  return lapse && lapse->from < until;
}

RowVerdict RowBucket::check(const RowPage& page, const Reading& reading) {
  const Calendar& calendar = cluster_.history.calendar();
  for (auto& [name, key] : keys_) {
    const bool is_excused = may_have_lost(name, key, page.completed);
    for (size_t number = 0; number < key.writes.size(); ++number) {
      RowWrite& write = key.writes[number];
      const Circumstances& made = circumstances_[name][number];
      write.is_owed = !is_excused && made.is_synced && made.site == reading.site &&
                      (made.site.empty() || cluster_.rings.has_served(made.site, write.invoked));
      if (!made.ttl) continue;
      const bool is_time_known = !calendar.wrong_between(made.invoked_at, reading.completed_at);
      write.may_have_expired = !is_time_known || calendar.date(reading.completed_at) + kRowClocksDiffer >=
                                                     calendar.date(made.invoked_at) + *made.ttl;
      write.must_have_expired = is_time_known && write.acknowledged != kNever &&
                                calendar.date(reading.invoked_at) >
                                    calendar.date(made.acknowledged_at) + *made.ttl + kRowClocksDiffer;
    }
  }
  return check_index_page(page, keys_);
}

}  // namespace ringkv::simulation
