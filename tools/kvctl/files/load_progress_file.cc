#include "tools/kvctl/files/load_progress_file.h"

#include <cstdio>
#include <fstream>
#include <iomanip>

#include "tools/common/private_stream.h"

namespace ringkv::tools {

Result<LoadProgress> ProgressFile::read() const {
  std::ifstream in(path_);
  if (!in) return LoadProgress{};
  LoadProgress progress;
  std::string bucket;
  if (!(in >> progress.line >> progress.checksum >> std::quoted(bucket, '\'') >> progress.refused))
    return unfit("is not a valid progress file");
  if (bucket != bucket_)
    return unfit("belongs to a load " + (bucket.empty() ? "without --bucket" : "with --bucket " + bucket));
  for (uint64_t member = 0; in >> member;) {
    if (members_.contains(member)) return progress;
  }
  return unfit("belongs to a load into another cluster");
}

bool ProgressFile::write(const LoadProgress& progress) {
  if (progress == written_) return true;
  const std::string draft = path_ + ".new";
  std::ofstream out = private_stream(draft);
  out << progress.line << ' ' << progress.checksum << ' ' << std::quoted(bucket_, '\'') << ' '
      << progress.refused;
  for (const uint64_t member : members_) out << ' ' << member;
  out << '\n';
  out.close();
  if (!out || std::rename(draft.c_str(), path_.c_str()) != 0) return false;
  written_ = progress;
  return true;
}

void ProgressFile::remove() const { (void)std::remove(path_.c_str()); }

Status ProgressFile::unfit(const std::string& why) const {
  return invalid_argument(path_ + " " + why + "; without --resume the load begins with the first line");
}

}  // namespace ringkv::tools
