#include "node/data_plane/store_opener.h"

#include <algorithm>
#include <bit>
#include <charconv>
#include <utility>

#include "base/plants.h"
#include "base/ring/features_in_use.h"
#include "base/ring/sites.h"
#include "base/text.h"
#include "gossip/abandoned_writes.h"
#include "gossip/epoch_register.h"
#include "gossip/older_copy.h"
#include "gossip/peer_book.h"
#include "gossip/sync_progress.h"
#include "replication/consistent/promises.h"
#include "replication/convergence/bucket_eraser.h"
#include "replication/index/check_state.h"
#include "replication/ring/placer.h"
#include "storage/buckets/saved_rows.h"
#include "storage/loss_recovery.h"

namespace ringkv {
namespace {

constexpr uint32_t kReplicasMax = 32;

// Which files were damaged, in words; meant as long as the store isn't whole.
constexpr std::string_view kDamageKey = "damage";

std::string nowhere_whole(uint32_t partitions) {
  Wholeness wholeness(partitions);
  wholeness.lose_all();
  return wholeness.encode();
}

// Into a table file: a damaged log must not take it back, or the next start would found another cluster.
Status write_first_ring(Engine& engine, std::string_view encoded) {
  Status status = write_meta(engine, kRingKey, encoded);
  return status.ok() ? engine.flush() : status;
}

// `encoded`: the ring that is on the disk, or nothing.
Result<RingDescription> check_or_found(Engine& engine, const Identity& identity, const Founding& founding,
                                       std::string encoded) {
  if (encoded.empty() && !founding.joined_ring.empty()) {
    const Result<RingDescription> joined = decode_ring_description(founding.joined_ring);
    if (!joined.ok()) return joined.status();
    encoded = founding.joined_ring;
    // Before the ring is there: a crash in between must not make it look whole. A member that joined before
    // there were data has its vote; one that took the place of a lost disk since has none.
    const Member* self = joined->find_member(identity.node);
    if (joined->open && self != nullptr && !self->voter) {
      Status status = write_meta(engine, kIncompleteKey, nowhere_whole(joined->partitions()));
      if (!status.ok()) return status;
    }
    if (Status status = write_first_ring(engine, encoded); !status.ok()) return status;
  }
  if (!encoded.empty()) {
    Result<RingDescription> ring = decode_ring_description(encoded);
    if (!ring.ok()) return ring;
    const Member* self = ring->find_member(identity.node);
    const bool is_member =
        ring->cluster == identity.cluster && self != nullptr && self->disk == identity.disk;
    if (is_member && self->lost) {
      return forbidden(cat(
          identity.name, " was declared lost by `ring force` in lineage ", ring->lineage, ", epoch ",
          ring->epoch,
          ". Its data will not be served again. To rejoin, empty the data directory and start with --join"));
    }
    if (is_member) return ring;
    if (ring->cluster == identity.cluster) {
      return forbidden(cat(
          identity.name, " is no longer a member of its cluster as of epoch ", ring->epoch, ": ",
          self == nullptr ? "it was removed" : "a node with another data directory has replaced it",
          ". Its data will not be served again. To rejoin, empty the data directory and start with --join"));
    }
    return corruption(cat("the ring in db/ belongs to cluster ", hex(ring->cluster.value),
                          " and does not list node ", display_key(identity.name),
                          " from the file IDENTITY (cluster ", hex(identity.cluster.value),
                          "): db/ and IDENTITY come from different data directories"));
  }
  if (!founding.bootstrap) {
    return invalid_argument(
        "the data directory holds no data yet. Use --bootstrap to create a cluster, or --join to join one");
  }
  Result<RingDescription> ring = found_ring(identity, founding);
  if (!ring.ok()) return ring;
  if (Status status = write_first_ring(engine, encode_ring_description(*ring)); !status.ok()) return status;
  return ring;
}

// "": never started before. A damaged one counts as nothing remembered: the others remember.
uint64_t number_from(std::string_view digits) {
  uint64_t number = 0;
  std::from_chars(digits.data(), digits.data() + digits.size(), number);
  return number;
}

Result<BackupTimes> read_backup_times(Engine& engine) {
  BackupTimes times;
  for (const BackupTimeKind& kind : kBackupTimeKinds) {
    const Result<std::string> digits = read_meta(engine, kind.stored_key);
    if (!digits.ok()) return digits.status();
    times.*kind.time = number_from(*digits);
  }
  return times;
}

Result<uint64_t> next_generation(Engine& engine) {
  const Result<std::string> last = read_meta(engine, kGenerationKey);
  if (!last.ok()) return last.status();
  const uint64_t generation = number_from(*last) + 1;
  const std::unique_ptr<Batch> batch = engine.new_batch();
  batch->put(Family::kMeta, kGenerationKey, std::to_string(generation));
  if (Status status = engine.write(*batch, true); !status.ok()) return status;
  return generation;
}

Result<Wholeness> read_wholeness(Engine& engine, uint32_t partitions) {
  const Result<std::string> record = read_meta(engine, kIncompleteKey);
  if (!record.ok()) return record.status();
  Wholeness wholeness(partitions);
  if (Status status = wholeness.load(*record); !status.ok()) return status;
  return wholeness;
}

std::string describe(const LostRanges& lost) {
  constexpr size_t kNamedMax = 4;
  std::string text;
  size_t count = 0;
  for (const OpenedEngine::LostRange& range : lost) {
    if (range.family == Family::kHints || range.family == Family::kIndexes || ++count > kNamedMax) continue;
    if (!text.empty()) text += ", ";
    text += range.file.empty() ? cat("data (", range.why, ")")
                               : cat("table file ", range.file, " (", range.why, ")");
  }
  return count > kNamedMax ? cat(text, " and ", count - kNamedMax, " more") : text;
}

// With what the recovery has found besides. On disk before the loss is settled. Only hints: others don't rely
// on these.
Status lose(OpenedEngine& opened, uint32_t partitions, Wholeness& wholeness) {
  Engine& engine = *opened.engine;
  Result<LostRanges> lost = remember_lost_ranges(engine, {});
  if (!lost.ok()) return lost.status();
  opened.lost = *std::move(lost);
  const std::vector<Partition> with_losses = partitions_with_losses(opened.lost, partitions);
  if (planted(Plant::kServeAfterDamage)) return {};
  if (with_losses.empty()) return {};
  for (const Partition partition : with_losses) wholeness.lose(partition);
  const std::unique_ptr<Batch> batch = engine.new_batch();
  batch->put(Family::kMeta, kIncompleteKey, wholeness.encode());
  batch->put(Family::kMeta, kDamageKey, describe(opened.lost));
  return engine.write(*batch, true);
}

// What had been synced is gone from the log, and so may be what the last life has promised as a voter: this
// is an older copy of itself, and knows it before anybody tells. (Beside fewer than two other voters nothing
// can be chosen without one who remembers: it goes on voting.) All in one batch: no start sees a part of it.
Status lose_log(Engine& engine, const Actor& last_life, const RingDescription& ring, std::string_view damage,
                Wholeness& wholeness) {
  const auto others = std::count_if(ring.members.begin(), ring.members.end(), [&](const Member& member) {
    return member.voter && member.node != last_life.node;
  });
  const Result<std::string> known = read_meta(engine, kOlderCopyKey);
  if (!known.ok()) return known.status();
  OlderCopy older_copy(last_life.node, {});
  if (Status status = older_copy.load(*known); !status.ok()) return status;
  if (others >= 2) older_copy.on_remembered({last_life.boot});
  wholeness.lose_all();
  const std::unique_ptr<Batch> batch = engine.new_batch();
  batch->put(Family::kMeta, kIncompleteKey, wholeness.encode());
  batch->put(Family::kMeta, kDamageKey, cat("what its damaged log held (", damage, ")"));
  batch->put(Family::kMeta, kOlderCopyKey, older_copy.encode());
  batch->erase(Family::kMeta, kLostLogKey);
  return engine.write(*batch, true);
}

// The conclusions are drawn: the next start needn't again.
Status settle(Engine& engine, const LostRanges& lost) {
  const std::unique_ptr<Batch> batch = engine.new_batch();
  batch->erase(Family::kMeta, kLostRangesKey);
  batch->erase(Family::kMeta, kBucketsErasedKey);  // a lost file may have held erasures
  // Entries may be gone, and older records may be back. Without its saved state, every index is built again.
  const auto is_of_hints = [](const OpenedEngine::LostRange& range) {
    return range.family == Family::kHints;
  };
  bool affects_indexes = !std::all_of(lost.begin(), lost.end(), is_of_hints);
  if (planted(Plant::kIndexIgnoresDamage)) affects_indexes = false;
  if (affects_indexes) batch->erase(Family::kMeta, kIndexStateKey);
  return engine.write(*batch, true);
}

std::vector<PastBoot> latest_boots(const RecoveredStore& recovered) {
  std::vector<PastBoot> latest;
  const std::vector<Boot>& known = recovered.known_boots;
  for (auto boot = known.rbegin(); boot != known.rend() && latest.size() < kPastBootsMax; ++boot) {
    // An opening that has failed is repeated with the same boot, which is then listed already.
    if (*boot == recovered.actor.boot) continue;
    latest.push_back({*boot, recovered.past_boots.vector.counter_of({recovered.actor.node, *boot})});
  }
  return latest;
}

// Returns true if the last boot ended before it had stored where the log of the boot before it ends.
bool has_two_unclosed_boots(const RecoveredStore& recovered, std::string_view sync_progress) {
  const std::vector<PastBoot> latest = latest_boots(recovered);
  SyncProgress progress(recovered.actor.node);
  if (latest.size() < 2 || !progress.load(sync_progress).ok()) return false;
  const std::vector<SyncedBatch> closed = progress.known_of(recovered.actor.node);
  return closed.empty() || (closed.back().boot != latest[0].boot && closed.back().boot != latest[1].boot);
}

// What comes once engine and ring are there; its CORRUPTION may be a damaged file's.
Result<OpenedStore> recover(OpenedEngine opened, RingDescription ring, const Actor& self,
                            const MapLimits& map_limits) {
  Engine& engine = *opened.engine;
  const uint32_t partitions = ring.partitions();
  Result<Wholeness> wholeness = read_wholeness(engine, partitions);
  if (!wholeness.ok()) return wholeness.status();
  Result<RecoveredStore> recovered = opened.lost.empty()
                                         ? recover_store(engine, partitions, self)
                                         : recover_after_loss(engine, partitions, self, opened.lost);
  if (!recovered.ok()) return recovered.status();
  if (!opened.lost.empty()) {
    if (Status status = lose(opened, partitions, *wholeness); !status.ok()) return status;
  }
  const Result<std::string> lost_log = read_meta(engine, kLostLogKey);
  if (!lost_log.ok()) return lost_log.status();
  if (!lost_log->empty()) {
    const Actor last_life{self.node, recovered->known_boots.empty() ? Boot() : recovered->known_boots.back()};
    const Status lost_all = lose_log(engine, last_life, ring, *lost_log, *wholeness);
    if (!lost_all.ok()) return lost_all;
  }
  Result<RowTable> rows = recover_rows(engine, recovered->leaves.leaves, map_limits);
  if (!rows.ok()) return rows.status();
  recovered->rows = *std::move(rows);
  Result<RecoveredHints> hints = recover_hints(engine);
  if (!hints.ok()) return hints.status();
  if (!opened.lost.empty()) {
    if (Status status = settle(engine, opened.lost); !status.ok()) return status;
  }
  const Result<uint64_t> generation = next_generation(engine);
  if (!generation.ok()) return generation.status();
  Result<std::string> peers = read_meta(engine, kPeersKey);
  if (!peers.ok()) return peers.status();
  Result<std::string> acceptor = read_meta(engine, kAcceptorKey);
  if (!acceptor.ok()) return acceptor.status();
  Result<std::string> older_copy = read_meta(engine, kOlderCopyKey);
  if (!older_copy.ok()) return older_copy.status();
  Result<std::string> buckets_erased = read_meta(engine, kBucketsErasedKey);
  if (!buckets_erased.ok()) return buckets_erased.status();
  Result<std::string> damage = read_meta(engine, kDamageKey);
  if (!damage.ok()) return damage.status();
  const Result<BackupTimes> backups = read_backup_times(engine);
  if (!backups.ok()) return backups.status();
  Result<std::string> abandoned_writes = read_meta(engine, kAbandonedWritesKey);
  if (!abandoned_writes.ok()) return abandoned_writes.status();
  const Result<std::string> ballot_ceiling = read_meta(engine, kBallotCeilingKey);
  if (!ballot_ceiling.ok()) return ballot_ceiling.status();
  Result<std::string> sync_progress = read_meta(engine, kSyncProgressKey);
  if (!sync_progress.ok()) return sync_progress.status();
  Result<SavedIndexes> indexes = recover_indexes(engine, *generation);
  if (!indexes.ok()) return indexes.status();
  // A recovery from damage forgets the batch numbers. That may also have been the last boot, if it crashed
  // early.
  const bool has_lost_numbers =
      !opened.lost.empty() || !lost_log->empty() ||
      (!damage->empty() && wholeness->incomplete() > 0 && has_two_unclosed_boots(*recovered, *sync_progress));
  const BatchNumber last_batch = has_lost_numbers ? ~BatchNumber{0} : recovered->leaves.end.number;
  // The recovery from a damaged file forgets the counters.
  std::vector<PastBoot> past_boots = opened.lost.empty() ? latest_boots(*recovered) : std::vector<PastBoot>();
  if (wholeness->incomplete() == 0) damage->clear();
  return OpenedStore{.engine = std::move(opened.engine),
                     .ring = std::move(ring),
                     .recovered = *std::move(recovered),
                     .hints = *std::move(hints),
                     .generation = *generation,
                     .wholeness = *std::move(wholeness),
                     .peers_record = *std::move(peers),
                     .acceptor_record = *std::move(acceptor),
                     .older_copy_record = *std::move(older_copy),
                     .buckets_erased_record = *std::move(buckets_erased),
                     .log_damage = std::move(opened.log_damage),
                     .lost = std::move(opened.lost),
                     .damage = *std::move(damage),
                     .backups = *backups,
                     .abandoned_writes_record = *std::move(abandoned_writes),
                     .past_boots = std::move(past_boots),
                     .ballot_ceiling = number_from(*ballot_ceiling),
                     .sync_progress_record = *std::move(sync_progress),
                     .last_batch = last_batch,
                     .indexes = *std::move(indexes)};
}

// Whether a failure may be a damaged file's, and goes away with it.
struct Attempt {
  Result<OpenedStore> opened;
  bool maybe_damage = false;
  std::string log_damage = {};  // seen by this attempt alone
};

Attempt try_to_open(const EngineOpener& open_engine, const Actor& self, const Identity& identity,
                    const Founding& founding, OpenMode mode, const MapLimits& map_limits) {
  std::string log_damage;
  const auto maybe_damaged = [&log_damage](const Status& status) {
    return Attempt{status, status.code() == StatusCode::kCorruption, log_damage};
  };
  Result<OpenedEngine> opened = open_engine(mode);
  if (!opened.ok()) return maybe_damaged(opened.status());
  log_damage = opened->log_damage;
  Result<std::string> encoded = read_meta(*opened->engine, kRingKey);
  if (!encoded.ok()) return maybe_damaged(encoded.status());
  Result<RingDescription> ring = check_or_found(*opened->engine, identity, founding, *std::move(encoded));
  if (!ring.ok()) return {ring.status()};
  Result<OpenedStore> store = recover(*std::move(opened), *std::move(ring), self, map_limits);
  if (!store.ok()) return maybe_damaged(store.status());
  return {std::move(store)};
}

}  // namespace

Status check_founding(const Identity& identity, const Founding& founding) {
  if (Status status = check_name("node name", identity.name); !status.ok()) return status;
  if (Status status = check_name("rack", founding.rack); !status.ok()) return status;
  for (const auto& [label, name] : {std::pair("site", founding.site), std::pair("host", founding.host)}) {
    if (Status status = name.empty() ? Status() : check_name(label, name); !status.ok()) return status;
  }
  if (founding.replicas < 1 || founding.replicas > kReplicasMax) {
    return invalid_argument(cat("replicas must be 1 to ", kReplicasMax, ", not ", founding.replicas));
  }
  if (!std::has_single_bit(founding.partitions) || founding.partitions > kPartitionsMax) {
    return invalid_argument(
        cat("partitions must be a power of two from 1 to ", kPartitionsMax, ", not ", founding.partitions));
  }
  if (!(founding.weight > 0 && founding.weight <= 100)) {
    return invalid_argument(cat("weight must be above 0 and at most 100, not ", founding.weight));
  }
  return {};
}

Result<RingDescription> found_ring(const Identity& identity, const Founding& founding) {
  if (Status status = check_founding(identity, founding); !status.ok()) return status;
  RingDescription ring;
  ring.cluster = identity.cluster;
  ring.placer = founding.placer;
  ring.replicas = founding.replicas;
  ring.members = {{.node = identity.node,
                   .disk = identity.disk,
                   .name = identity.name,
                   .rack = founding.rack,
                   .weight = founding.weight}};
  if (!founding.site.empty()) ring.members.front().site = founding.site;
  if (founding.host != identity.name) ring.members.front().host = founding.host;
  ring.owners = founding.placer == PlacerKind::kHashed
                    ? place_hashed(ring.members, founding.partitions)
                    : place_balanced({}, {}, ring.members, founding.partitions, founding.replicas);
  ring.buckets = {BucketDescription()};
  ring.secret = founding.secret;
  ring.security = founding.security;
  if (founding.has_cluster_secret) ring.features.insert(kClusterSecretFeature);
  return with_features_in_use(std::move(ring));
}

Result<OpenedStore> open_store(const EngineOpener& open_engine, const Identity& identity, Boot boot,
                               const Founding& founding, OpenMode mode, const MapLimits& map_limits) {
  const Actor self{identity.node, boot};
  Attempt attempt = try_to_open(open_engine, self, identity, founding, mode, map_limits);
  if (!attempt.maybe_damage || mode == OpenMode::kSetDamagedAside) return std::move(attempt.opened);
  const std::string log_damage = std::move(attempt.log_damage);
  attempt = try_to_open(open_engine, self, identity, founding, OpenMode::kSetDamagedAside, map_limits);
  if (attempt.opened.ok() && attempt.opened->log_damage.empty()) attempt.opened->log_damage = log_damage;
  return std::move(attempt.opened);
}

}  // namespace ringkv
