#include "gossip/abandoned_writes.h"

#include <algorithm>
#include <cstdint>
#include <utility>

#include "base/bytes.h"
#include "base/crc32c.h"
#include "base/plants.h"
#include "base/ring/sites.h"
#include "base/text.h"

// The record, format 1:
//
//   u8      format (1)
//   u32     CRC-32C of all behind it
//   varint  disks, in order; each
//             u64 disk
//             varint boots, at most 32; each u64 boot, varint counter

namespace ringkv {
namespace {

constexpr uint8_t kAbandonedWritesFormat = 1;

const PastBoot* find_boot(const std::vector<PastBoot>& boots, Boot boot) {
  const auto found =
      std::find_if(boots.begin(), boots.end(), [boot](const PastBoot& past) { return past.boot == boot; });
  return found == boots.end() ? nullptr : &*found;
}

// Returns what the greeting proves about its directory.
std::vector<PastBoot> boots_kept_by(const PeerHello& hello, const std::vector<Boot>& met) {
  const std::vector<PastBoot>& listed = hello.past_boots;
  std::vector<PastBoot> kept;
  // A directory that has set a damaged file aside lists its earlier boots with zero, but still has their
  // writes.
  for (const PastBoot& past : listed) {
    if (past.counter > 0 || past.boot == listed.front().boot) kept.push_back(past);
  }
  // A full list leaves the oldest boots out. A boot is then only known to be lacking if an older one is
  // listed.
  bool is_in_reach = listed.size() < kPastBootsMax;
  for (auto boot = met.rbegin(); boot != met.rend(); ++boot) {
    const bool is_listed = find_boot(listed, *boot) != nullptr;
    if (!is_listed && is_in_reach) kept.push_back({*boot, 0});
    is_in_reach = is_in_reach || is_listed;
  }
  return kept;
}

}  // namespace

Status AbandonedWrites::check(const PeerHello& hello, const RingDescription& ring) const {
  if (planted(Plant::kWelcomeNewerCopy)) return {};
  const auto kept = kept_.find(hello.disk);
  // With one copy of each key, no other owner can lose a value, and this directory may be all that is left.
  if (kept == kept_.end() || total_replicas(ring) == 1) return {};
  for (const PastBoot& past : hello.past_boots) {
    const PastBoot* limit = find_boot(kept->second, past.boot);
    if (limit == nullptr || past.counter <= limit->counter) continue;
    return forbidden(
        cat("the data directory of ", escaped(hello.name),
            " is newer than a copy from which that node has run since. It holds ",
            past.counter - limit->counter, " writes of run ", hex(past.boot.value),
            " that the copy lacked, and they could now erase values on the other nodes. Start the "
            "node with the directory that it last ran from, or with an empty one and --join"));
  }
  return {};
}

std::optional<MetaRecord> AbandonedWrites::accept(const PeerHello& hello, const std::vector<Boot>& met) {
  if (hello.past_boots.empty()) return std::nullopt;
  std::vector<PastBoot> next = boots_kept_by(hello, met);
  std::vector<PastBoot>& known = kept_[hello.disk];
  for (const PastBoot& past : known) {
    if (next.size() < kBootsMax && find_boot(next, past.boot) == nullptr) next.push_back(past);
  }
  if (next.size() > kBootsMax) next.resize(kBootsMax);
  if (next == known) return std::nullopt;
  known = std::move(next);
  return record();
}

std::optional<MetaRecord> AbandonedWrites::keep_members(const RingDescription& ring) {
  const size_t forgotten = std::erase_if(kept_, [&ring](const auto& entry) {
    return std::none_of(ring.members.begin(), ring.members.end(),
                        [&entry](const Member& member) { return member.disk == entry.first; });
  });
  return forgotten == 0 ? std::nullopt : std::optional(record());
}

std::string AbandonedWrites::encode() const {
  std::string body;
  ByteWriter out(body);
  out.varint(kept_.size());
  for (const auto& [disk, boots] : kept_) {
    out.u64(disk.value);
    out.varint(boots.size());
    for (const PastBoot& past : boots) {
      out.u64(past.boot.value);
      out.varint(past.counter);
    }
  }
  std::string bytes;
  ByteWriter head(bytes);
  head.u8(kAbandonedWritesFormat);
  head.u32(crc32c(body));
  head.bytes(body);
  return bytes;
}

Status AbandonedWrites::load(std::string_view bytes) {
  if (bytes.empty()) return {};
  constexpr size_t kEntryBytesMin = sizeof(uint64_t) + 1;
  ByteReader in(bytes);
  if (const uint8_t format = in.u8(); format != kAbandonedWritesFormat) {
    return corruption(cat("the list of the other members' runs has format ", int{format},
                          ", but this release reads format ", int{kAbandonedWritesFormat}));
  }
  const uint32_t checksum = in.u32();
  const bool is_intact = checksum == crc32c(in.rest());
  for (size_t disks = in.count(kEntryBytesMin); disks > 0 && in.ok(); --disks) {
    std::vector<PastBoot>& boots = kept_[DiskId{in.u64()}];
    const size_t count = in.count(kEntryBytesMin);
    if (count > kBootsMax) in.fail();
    for (size_t i = 0; i < count && in.ok(); ++i)
      boots.push_back({.boot = {in.u64()}, .counter = in.varint()});
  }
  if (is_intact && in.finished()) return {};
  return corruption(
      cat("the list of the other members' runs is damaged (", bytes.size(),
          " bytes). Start this node with an empty data directory and --join, under the same name"));
}

}  // namespace ringkv
