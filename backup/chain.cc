#include "backup/chain.h"

#include <algorithm>

#include "base/text.h"

namespace ringkv::backup {

Separators Chain::separators() const {
  Separators separators;
  for (const Manifest& manifest : manifests) separators.add(manifest.buckets);
  return separators;
}

Result<Chain> read_chain(const Directory& directory, const std::string& id) {
  Chain chain{directory.path()};
  const auto damaged = [&chain](std::string file, std::string fault) {
    chain.damage.push_back({std::move(file), std::move(fault)});
    return std::move(chain);
  };
  for (std::string next = id; !next.empty(); next = chain.manifests.front().parent) {
    const Manifest* child = chain.manifests.empty() ? nullptr : &chain.manifests.front();
    if (child != nullptr && !directory.choose(next).ok())
      return damaged(next, cat("this backup is missing, and ", child->id, " rests on it"));
    if (chain.manifests.size() > kIncrementsMax)
      return damaged(id + "/manifest.json", cat("it rests on more than ", kIncrementsMax, " backups"));
    Result<Manifest> manifest = directory.manifest(next);
    if (manifest.status().code() == StatusCode::kCorruption)
      return damaged(next + "/manifest.json", manifest.status().message());
    if (!manifest.ok()) return manifest.status();
    if (child != nullptr && child->parent_sha256 != manifest->sha256)
      return damaged(next + "/manifest.json",
                     cat("it isn't the manifest that ", child->id, " was made from"));
    chain.manifests.insert(chain.manifests.begin(), *std::move(manifest));
  }
  return chain;
}

}  // namespace ringkv::backup
