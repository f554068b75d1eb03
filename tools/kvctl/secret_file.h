// Writes a file that holds a secret. Only its owner can read it, and it appears complete or not at all.
#pragma once

#include <string>
#include <string_view>
#include <utility>

#include "ringkv/status.h"
#include "util/draft_file.h"

namespace ringkv::tools {

class SecretFile {
 public:
  SecretFile(std::string path, bool overwrite)
      : path_(std::move(path)), overwrite_(overwrite), draft_(path_) {}

  // Creates a draft beside the file. This shows that the file can be written, before the secret is made.
  Status prepare();
  // Writes and syncs the draft, and gives it the file's name.
  Status commit(std::string_view content);

 private:
  Status failure(int error) const;

  const std::string path_;
  const bool overwrite_;
  DraftFile draft_;
};

}  // namespace ringkv::tools
