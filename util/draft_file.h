// Replaces a file so that a crash leaves either its old or its new contents.
//
// The new contents go to a draft beside the file. commit() syncs the draft, renames it, and syncs the
// directory. A draft that was not committed is removed. All calls block.
#pragma once

#include <optional>
#include <string>
#include <string_view>
#include <utility>

#include "util/file_io.h"

namespace ringkv {

// The parts of the message "can't VERB PATH: CAUSE".
struct FileError {
  std::string_view verb;  // create, write, sync or replace
  std::string path;
  int number = 0;  // an errno
};

struct CommitOptions {
  bool overwrite = true;       // If false, an existing file stays, and the commit fails with EEXIST.
  bool sync_directory = true;  // If false, the caller syncs it, for example once for several files.
};

class DraftFile {
 public:
  explicit DraftFile(std::string path) : path_(std::move(path)) {}
  DraftFile(const DraftFile&) = delete;
  DraftFile& operator=(const DraftFile&) = delete;
  ~DraftFile();

  // Creates the draft with mode 0600. Its name is the file's, followed by `suffix`. If that ends with XXXXXX,
  // those six letters are chosen so that the name is new. Otherwise a draft that a crash has left is
  // replaced.
  [[nodiscard]] std::optional<FileError> create(std::string_view suffix);
  [[nodiscard]] std::optional<FileError> write(std::string_view bytes);
  [[nodiscard]] std::optional<FileError> commit(const CommitOptions& options = {});

  int descriptor() const { return file_.number(); }
  // True once the file has its new contents, even if commit() could not sync the directory afterwards.
  bool is_renamed() const { return file_ && draft_path_.empty(); }

 private:
  const std::string path_;
  std::string draft_path_;  // empty while there is no draft
  FileDescriptor file_;
};

// Creates, writes and commits a draft.
[[nodiscard]] std::optional<FileError> write_through_draft(const std::string& path, std::string_view suffix,
                                                           std::string_view contents,
                                                           const CommitOptions& options = {});

}  // namespace ringkv
