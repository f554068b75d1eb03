#include "tools/simulation/workload/cold_keys.h"

#include <algorithm>
#include <utility>

#include "base/text.h"
#include "storage/record/record_codec.h"
#include "storage/record/storage_key.h"
#include "tools/simulation/history/ordered_buckets.h"
#include "tools/simulation/workload/workload.h"

namespace ringkv::simulation {
namespace {

constexpr Duration kTimeout = std::chrono::seconds(5);
constexpr Duration kPauseMax = std::chrono::seconds(2);
constexpr uint64_t kDoomedOneIn = 4;
// Of each that is doomed, at each turn: it lives for some twenty seconds.
constexpr uint64_t kDeletedOneIn = 20;
constexpr size_t kKeysMax = 8000;
// Anti-entropy compares a group in windows of a few records, so thousands of keys would take it too long.
constexpr size_t kOrderedKeysMax = 400;
constexpr uint64_t kColdGroups = 3;
constexpr uint64_t kPageKeysMax = 200;
constexpr uint32_t kScanTries = 3;

bool has_lost_site(const History& history) {
  const std::vector<DiskLoss>& losses = history.disk_losses();
  return std::any_of(losses.begin(), losses.end(), [](const DiskLoss& loss) { return loss.with_site; });
}

uint64_t drawn_puts_at_once(Random& random) {
  if (random.one_in(100)) return 100;
  return random.one_in(10) ? 10 : 1;
}

}  // namespace

ColdKeys::ColdKeys(World& world, SimulatedNetwork& network, History& history, Settings settings)
    : world_(world),
      history_(history),
      settings_(std::move(settings)),
      bucket_(settings_.ordered ? kOrderedColdBucket : kColdBucket),
      random_(settings_.seed),
      client_(world, network,
              {.name = "cold",
               .nodes = settings_.nodes,
               .seed = random_.next(),
               .credentials = settings_.credentials}),
      puts_at_once_(drawn_puts_at_once(random_)),
      crowded_(static_cast<Partition>(random_.below(settings_.partitions))) {
  schedule_next();
}

void ColdKeys::schedule_next() {
  world_.events.after(Duration(random_.below(static_cast<uint64_t>(kPauseMax.count()))), [this] {
    schedule_next();
    if (!settings_.may_write()) return;
    const size_t keys_max = settings_.ordered ? kOrderedKeysMax : kKeysMax;
    for (uint64_t i = 0; i < puts_at_once_ && ledger_.keys() < keys_max; ++i) put();
    for (size_t left = doomed_.size(); left > 0; --left) {
      if (random_.one_in(kDeletedOneIn)) delete_one();
    }
    client_.end_turn();
  });
}

std::string ColdKeys::new_key() {
  if (settings_.ordered)
    return cat("g", random_.below(kColdGroups), separator_text(kGroupSeparator), ++last_number_);
  while (true) {
    std::string key = cat("c", ++last_number_);
    const Partition partition = partition_of(token_of(group_in_run(bucket_, key)), settings_.partitions);
    if (puts_at_once_ == 1 || partition == crowded_) return key;
  }
}

ClientPut ColdKeys::write_of(const std::string& key) const {
  ClientPut put{.bucket = bucket_, .key = key, .primary = true};
  if (settings_.local) put.scope.scope = Scope::kLocal;
  return put;
}

void ColdKeys::put() {
  const std::string key = new_key();
  const bool is_doomed = random_.one_in(kDoomedOneIn);
  ClientPut put = write_of(key);
  put.change = PutValue{key};
  ledger_.asked(key, ColdLedger::Write::kPut, history_.mark());
  client_.submit({std::move(put), kTimeout}, [this, key, is_doomed](const ClientReply& reply) {
    world_.trace.remark(world_.events.now(), client_.name(), "put " + key, reply.status.to_string());
    if (!reply.status.ok()) return;
    const auto& receipt = std::get<PutReceipt>(reply.body);
    ledger_.acknowledged(key, receipt.acks.size(), owners_in(receipt));
    if (!is_doomed) return keep(key, reply);
    if (!receipt.context.empty()) doomed_.push_back({key, receipt.context.bytes()});
  });
}

// Its stamp is the newest of the life that was asked first, if that one answers.
void ColdKeys::keep(const std::string& key, const ClientReply& reply) {
  const Token token = token_of(group_in_run(bucket_, key));
  const auto context =
      decode_client_context(std::get<PutReceipt>(reply.body).context.bytes(), key_tag_of(bucket_, key));
  const std::optional<OperationName> name = operation_named_in(reply);
  if (!context.ok() || !name || name->boot != reply.boot) return;
  for (const VersionVector::Entry& entry : context->vector.entries()) {
    if (entry.actor.boot == reply.boot) kept_.push_back({key, token, {entry.actor, entry.counter}});
  }
}

void ColdKeys::delete_one() {
  std::swap(doomed_[random_.below(doomed_.size())], doomed_.back());
  const std::string key = doomed_.back().key;
  ClientPut put = write_of(key);
  put.change = Delete();
  put.context = doomed_.back().context;
  doomed_.pop_back();
  ledger_.asked(key, ColdLedger::Write::kDelete, history_.mark());
  client_.submit({std::move(put), kTimeout}, [this, key](const ClientReply& reply) {
    world_.trace.remark(world_.events.now(), client_.name(), "delete " + key, reply.status.to_string());
    if (!reply.status.ok()) return;
    const auto& receipt = std::get<PutReceipt>(reply.body);
    ledger_.acknowledged(key, receipt.acks.size(), owners_in(receipt));
  });
}

std::optional<Violation> ColdKeys::check_erasure(std::string_view storage_key) const {
  const std::optional<StorageKeyParts> parts = parse_storage_key(storage_key);
  if (!parts || plain_bucket(parts->bucket) != bucket_) return std::nullopt;
  return ledger_.check_erasure(std::string(parts->key));
}

std::optional<Violation> ColdKeys::check_claims(const RecordStore& store, const MemoryDisk& disk) const {
  const std::unique_ptr<MemoryDisk> copy = disk.copy(Family::kData);
  MemoryEngine engine(*copy);
  std::optional<DiskLosses> losses;
  for (const Kept& kept : kept_) {
    const Partition partition = partition_of(kept.token, settings_.partitions);
    if (!store.floor_covers(partition, kept.dot)) continue;
    std::string record;
    const Result<Lookup> found =
        engine.get(Family::kData, storage_key(kept.token, stored_name_in_run(bucket_), kept.key), record);
    if (!found.ok() || *found != Lookup::kAbsent) continue;
    if (!losses) losses.emplace(history_);
    if (!ledger_.is_owed(kept.key, *losses)) continue;
    return Violation{
        "I1", cat("its floor of partition ", partition, " covers cold key ", kept.key, ", which it lacks")};
  }
  return std::nullopt;
}

void ColdKeys::read_page(const std::string& after) {
  const ClientScan scan{.bucket = bucket_,
                        .after = after,
                        .limit = static_cast<uint32_t>(1 + random_.below(kPageKeysMax)),
                        .values = true};
  client_.submit({scan, kTimeout}, [this, after](const ClientReply& reply) {
    // A client that connects only now may spend the whole timeout on the addresses of a dead site.
    if (reply.status.code() == StatusCode::kUnavailable && has_lost_site(history_) &&
        ++scan_failures_ < kScanTries)
      return read_page(after);
    if (const auto* page = std::get_if<ScanPage>(&reply.body)) {
      for (const ScanEntry& entry : page->entries) {
        for (const std::string& value : entry.values) shown_.emplace(entry.key, value);
      }
      if (!page->after.empty()) return read_page(page->after);
    }
    scan_ = reply.status;
    has_read_all_ = true;
  });
  client_.end_turn();
}

std::optional<Violation> ColdKeys::verdict() const {
  if (!scan_.ok()) return Violation{"L6", cat("the scan of cold keys: ", scan_.to_string())};
  return ledger_.check(shown_, DiskLosses(history_));
}

}  // namespace ringkv::simulation
