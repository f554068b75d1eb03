// FILE.progress says how far an unfinished load has come: "LINE CHECKSUM 'BUCKET' REFUSED MEMBER…". BUCKET is
// the name, followed by #GENERATION unless that is 0. The ids of the members identify the cluster. The file
// is replaced in one piece, so a crash leaves the old or the new one.
#pragma once

#include <cstdint>
#include <optional>
#include <set>
#include <string>
#include <utility>

#include "ringkv/admin_reports.h"
#include "ringkv/status.h"

namespace ringkv::tools {

// All rows up to this one were acknowledged or refused.
struct LoadProgress {
  uint64_t line = 0;
  uint64_t checksum = 0;  // of those rows, and of the flags that change their meaning
  uint64_t refused = 0;

  friend bool operator==(const LoadProgress&, const LoadProgress&) = default;
};

class ProgressFile {
 public:
  ProgressFile(const std::string& file, const SurveyedBucket& bucket, std::set<uint64_t> members)
      : path_(file + ".progress"),
        bucket_(bucket.settings.name),
        generation_(bucket.generation),
        members_(std::move(members)) {}

  // Without a file, the progress is zero.
  Result<LoadProgress> read() const;

  // Returns false if the file can't be written.
  bool write(const LoadProgress& progress);

  void remove() const;

  // The error for a file that can't be used.
  Status unfit(const std::string& why) const;

 private:
  std::string bucket_with_generation() const;

  const std::string path_;
  const std::string bucket_;
  const uint64_t generation_;
  const std::set<uint64_t> members_;
  std::optional<LoadProgress> written_;
};

}  // namespace ringkv::tools
