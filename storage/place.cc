#include "storage/place.h"

#include "base/plants.h"
#include "storage/record/storage_key.h"

namespace ringkv {

Place place_of(const Placement& placement, std::string_view bucket, std::string_view key,
               const KeyHashes* known) {
  Place place;
  const KeyHashes hashes = known != nullptr ? *known : hashes_of(bucket, key);
  place.digest = hashes.digest;
  place.identity = hashes.identity;
  const Separator separator = bucket_separator(bucket);
  place.token =
      placement.token(separator ? group_digest_of(bucket, key, separator) : own_group_of(place.digest));
  place.tag = key_tag_of(place.digest);
  if (planted(Plant::kContextOfGroup)) place.tag = KeyTag{place.token};
  place.partition = partition_of(place.token, placement.partitions);
  place.leaf = leaf_of(place.token, placement.partitions);
  place.storage_key = storage_key(place.token, bucket, key);
  return place;
}

}  // namespace ringkv
