#include "replication/coordinator/reads/exported_key.h"

#include <algorithm>
#include <utility>

#include "base/bytes.h"
#include "base/plants.h"
#include "base/requests/scan_selection.h"
#include "base/text.h"
#include "storage/typed/renewed_values.h"
#include "storage/typed/typed_view.h"

namespace ringkv {
namespace {

// A dot is never used twice, so the dots stand for the values. The record's own hash would not do: it is not
// known for a merge of copies whose values were left out. In a consistent bucket the revision takes the dot's
// place, because a round that changes nothing gives the same value a new dot.
std::string hash_of_versions(const std::vector<Version>& versions) {
  std::string names;
  ByteWriter out(names);
  for (const Version& version : versions) {
    if (is_proposal(version)) {
      out.u64(visible_revision(version));
      continue;
    }
    out.u64(version.dot.actor.node.value);
    out.u64(version.dot.actor.boot.value);
    out.u64(version.dot.counter);
  }
  const Sha1Digest digest = sha1_of(names);
  ByteReader in({reinterpret_cast<const char*>(digest.sha1.data()), digest.sha1.size()});
  std::string hash = hex(in.u64());
  return hash + hex(in.u64());
}

// Equal values count once, as for a get. The latest of them stays, with the longest life.
std::vector<Sibling> siblings_by_time(std::vector<Version> versions) {
  for (Version& version : versions) version = as_plain_value(std::move(version));
  std::sort(versions.begin(), versions.end(), [](const Version& a, const Version& b) { return beats(b, a); });
  std::vector<Sibling> siblings;
  for (Version& version : versions) {
    Sibling sibling{std::move(version.value).take(), version.expires_at_ms};
    const auto equal = std::find_if(siblings.begin(), siblings.end(), [&sibling](const Sibling& other) {
      return other.value == sibling.value;
    });
    if (equal != siblings.end()) {
      const bool stays = equal->expires_at_ms == 0 || sibling.expires_at_ms == 0;
      sibling.expires_at_ms = stays ? 0 : std::max(sibling.expires_at_ms, equal->expires_at_ms);
      siblings.erase(equal);
    }
    siblings.push_back(std::move(sibling));
  }
  return siblings;
}

void keep_live(Record& record, uint64_t now_ms) {
  std::erase_if(record.versions, [now_ms](const Version& version) { return !is_live(version, now_ms); });
}

// Adds the values of a record that has only live versions. Returns nothing if their join is empty.
Result<std::optional<ExportedKey>> with_values(ExportedKey exported, Record record, uint64_t now_ms) {
  if (!shows_joined_value(record, now_ms)) {
    exported.whole.siblings = siblings_by_time(std::move(record.versions));
    return std::optional(std::move(exported));
  }
  Result<std::optional<Value>> joined = joined_value(record, now_ms);
  if (!joined.ok())
    return corruption(cat("key ", display_key(exported.whole.key), ": ", joined.status().message()));
  if (!*joined) return std::optional<ExportedKey>();
  Value& value = **joined;
  exported.whole.siblings = {{std::move(value.bytes), value.expires_at_ms}};
  exported.whole.type = value.type;
  exported.whole.entries = std::move(value.entries);
  return std::optional(std::move(exported));
}

bool expires_all_at_once(const Record& record) {
  std::optional<uint64_t> expiry_ms;
  for (const Version& version : record.versions) {
    if (version.kind == VersionKind::kTombstone) continue;
    if (expiry_ms && *expiry_ms != version.expires_at_ms) return false;
    expiry_ms = version.expires_at_ms;
  }
  return true;
}

}  // namespace

Result<std::optional<ExportedKey>> exported_key(const StorageKeyParts& parts, Record record, bool values,
                                                uint64_t now_ms) {
  keep_live(record, now_ms);
  if (record.versions.empty()) return std::optional<ExportedKey>();
  ExportedKey exported{parts.token, hash_of_versions(record.versions), {.key = std::string(parts.key)}};
  if (!values) return std::optional(std::move(exported));
  return with_values(std::move(exported), std::move(record), now_ms);
}

// Expiry changes no hash. A backup can drop a line that has expired as a whole, but it can't tell what is
// left of a record whose values expire one by one.
Result<std::optional<ExportedKey>> fingerprinted_key(const StorageKeyParts& parts, Record record,
                                                     std::optional<Hash128> stored, uint64_t now_ms) {
  bool is_stable = expires_all_at_once(record);
  if (planted(Plant::kFingerprintOfExpiringSibling)) is_stable = true;
  const uint64_t fingerprint = stored && is_stable ? stored->low : kNoFingerprint;
  keep_live(record, now_ms);
  if (record.versions.empty()) return std::optional<ExportedKey>();
  return with_values({parts.token, hex(fingerprint), {.key = std::string(parts.key)}}, std::move(record),
                     now_ms);
}

}  // namespace ringkv
