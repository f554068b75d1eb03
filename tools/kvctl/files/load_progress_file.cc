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
  if (const std::string name = bucket.substr(0, bucket.find('#')); name != bucket_)
    return unfit("belongs to a load " + (name.empty() ? "without --bucket" : "with --bucket " + name));
  bool is_same_cluster = false;
  for (uint64_t member = 0; in >> member;) is_same_cluster |= members_.contains(member);
  if (!is_same_cluster) return unfit("belongs to a load into another cluster");
  if (bucket != bucket_with_generation())
    return unfit("belongs to a load into an earlier bucket " + bucket_ +
                 ", which was dropped, or is from an earlier release and can't rule that out");
  return progress;
}

std::string ProgressFile::bucket_with_generation() const {
  return generation_ == 0 ? bucket_ : bucket_ + '#' + std::to_string(generation_);
}

bool ProgressFile::write(const LoadProgress& progress) {
  if (progress == written_) return true;
  const std::string draft = path_ + ".new";
  std::ofstream out = private_stream(draft);
  out << progress.line << ' ' << progress.checksum << ' ' << std::quoted(bucket_with_generation(), '\'')
      << ' ' << progress.refused;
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
