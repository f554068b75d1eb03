#include <chrono>
#include <cstdio>
#include <filesystem>
#include <fstream>
#include <iomanip>
#include <iostream>
#include <optional>
#include <set>

#include "ringkv/ring_outline.h"
#include "tools/common/standard_descriptors.h"
#include "tools/common/units.h"
#include "tools/kvctl/json_lines.h"
#include "tools/kvctl/loader.h"
#include "tools/kvctl/preflight.h"
#include "tools/kvctl/progress.h"
#include "tools/kvctl/verbs.h"

namespace ringkv::tools {
namespace {

namespace fs = std::filesystem;

struct LoadProgress {
  Position position;     // the last line up to which all were acknowledged or refused
  uint64_t refused = 0;  // of those

  friend bool operator==(const LoadProgress&, const LoadProgress&) = default;
};

// FILE.progress: "LINE CHECKSUM 'BUCKET' REFUSED MEMBER…", how far a load has come and what tells that it is
// the same one: the ids of members tell the cluster. Replaced in one piece, so that a crash leaves the old
// one or the new one.
class ProgressFile {
 public:
  ProgressFile(const std::string& file, std::string bucket, std::set<uint64_t> members)
      : path_(file + ".progress"), bucket_(std::move(bucket)), members_(std::move(members)) {}

  Result<LoadProgress> read() const {
    std::ifstream in(path_);
    if (!in) return LoadProgress{};
    LoadProgress progress;
    std::string bucket;
    if (!(in >> progress.position.line >> progress.position.checksum >> std::quoted(bucket, '\'') >>
          progress.refused))
      return unfit("is not a valid progress file");
    if (bucket != bucket_)
      return unfit("belongs to a load " + (bucket.empty() ? "without --bucket" : "with --bucket " + bucket));
    for (uint64_t member = 0; in >> member;) {
      if (members_.contains(member)) return progress;
    }
    return unfit("belongs to a load into another cluster");
  }

  // False: it can't be written.
  bool write(const LoadProgress& progress) {
    if (progress == written_) return true;
    const std::string draft = path_ + ".new";
    std::ofstream out(draft, std::ios::trunc);
    out << progress.position.line << ' ' << progress.position.checksum << ' ' << std::quoted(bucket_, '\'')
        << ' ' << progress.refused;
    for (const uint64_t member : members_) out << ' ' << member;
    out << '\n';
    out.close();
    std::error_code error;
    if (out) fs::rename(draft, path_, error);
    if (!out || error) return false;
    written_ = progress;
    return true;
  }

  void remove() const { (void)std::remove(path_.c_str()); }

  Status unfit(const std::string& why) const {
    return invalid_argument(path_ + " " + why + "; without --resume the load begins with the first line");
  }

 private:
  const std::string path_;
  const std::string bucket_;
  const std::set<uint64_t> members_;
  std::optional<LoadProgress> written_;
};

class Load {
 public:
  Load(Session& session, const LoadVerb& verb, std::set<uint64_t> members)
      : verb_(verb),
        from_file_(verb.file != "-"),
        keeps_progress_(from_file_),
        kept_(verb.file, session.target().bucket, std::move(members)),
        progress_("loaded", from_file_ ? size_of(verb.file) : 0),
        loader_(session.store(), session.put_options(), {},
                [this](uint64_t line, const Status& why) { refuse(line, why); }) {}

  int run() {
    std::ifstream file;
    if (from_file_) {
      file.open(verb_.file, std::ios::binary);
      if (!file) return fail(invalid_argument(verb_.file + ": can't be opened"));
    }
    if (!from_file_) {
      if (Status status = check_standard_input(); !status.ok()) return fail(status);
    }
    std::istream& in = from_file_ ? static_cast<std::istream&>(file) : std::cin;
    Status status = find_start(in);
    if (!status.ok()) return fail(status);
    status = read_all(in);
    const Status finished = loader_.finish();
    if (status.ok()) status = finished;
    keep();
    return end(status);
  }

 private:
  static uint64_t size_of(const std::string& file) {
    std::error_code error;
    const uint64_t size = fs::file_size(file, error);
    return error ? 0 : size;
  }

  Status find_start(std::istream& in) {
    if (!from_file_) return {};
    if (!verb_.resume) {
      kept_.remove();
      return {};
    }
    const Result<LoadProgress> earlier = kept_.read();
    if (!earlier.ok()) return earlier.status();
    for (std::string line; at_.line < earlier->position.line && read_line(in, line);) {
    }
    if (reading_failed(in)) return unreadable();
    if (at_ != earlier->position) return kept_.unfit("does not match the current contents of " + verb_.file);
    if (at_.line == 0) return {};
    loader_.skip(at_);
    refused_ = earlier->refused;
    complain("resuming after line " + std::to_string(at_.line) + ", where an earlier load stopped" +
             (refused_ == 0 ? "" : "; that load refused " + counted(refused_, "line")));
    return {};
  }

  // A line that ends at a failure may be half of one.
  bool read_line(std::istream& in, std::string& line) {
    if (!std::getline(in, line) || reading_failed(in)) return false;
    constexpr uint64_t kOddMultiplier = 0x9e3779b97f4a7c15;
    at_ = {at_.line + 1, at_.checksum * kOddMultiplier + std::hash<std::string>()(line)};
    done_.bytes += line.size() + (in.eof() ? 0 : 1);
    return true;
  }

  Status unreadable() const {
    return invalid_argument(verb_.file + ": reading failed after line " + std::to_string(at_.line));
  }

  Status read_all(std::istream& in) {
    for (std::string line; read_line(in, line);) {
      const Status status = take(line);
      if (!status.ok()) return status;
      done_.lines += 1;
      progress_.update(done_);
      if (std::chrono::steady_clock::now() - kept_at_ > std::chrono::seconds(1)) keep();
    }
    return reading_failed(in) ? unreadable() : Status();
  }

  Status take(const std::string& line) {
    if (line.find_first_not_of(" \t\r") == std::string::npos) {
      loader_.skip(at_);
      return {};
    }
    Result<LoadEntry> entry = parse_load_line(line);
    if (entry.ok()) return loader_.add(at_, *std::move(entry));
    refuse(at_.line, entry.status());
    loader_.skip(at_);
    return {};
  }

  void refuse(uint64_t line, const Status& why) {
    progress_.clear();
    ++refused_;
    refused_ahead_.insert(line);
    complain("line " + std::to_string(line) + ": " + why.to_string());
  }

  // A backup may lie where nothing can be written.
  void keep() {
    kept_at_ = std::chrono::steady_clock::now();
    const Position acknowledged = loader_.acknowledged();
    refused_ahead_.erase(refused_ahead_.begin(), refused_ahead_.upper_bound(acknowledged.line));
    if (!keeps_progress_ || acknowledged.line == 0) return;
    if (kept_.write({acknowledged, refused_ - refused_ahead_.size()})) return;
    keeps_progress_ = false;
    progress_.clear();
    complain(verb_.file + ".progress can't be written: this load can't be resumed");
  }

  int end(const Status& status) {
    progress_.clear();
    if (!status.ok()) {
      complain("stopped after " + counted(loader_.stored(), "stored key") + "; all lines up to " +
               std::to_string(loader_.acknowledged().line) + " are done" +
               (keeps_progress_ ? "; repeat the command with --resume to continue" : ""));
      complain(status.to_string());  // not fail(): a load has no --op-id
      return exit_code_of(status);
    }
    complain("loaded " + progress_.summary(done_) + "; " + std::to_string(loader_.stored()) + " stored, " +
             std::to_string(refused_) + " refused");
    return refused_ == 0 ? kDone : kWrongUse;
  }

  const LoadVerb& verb_;
  const bool from_file_;
  bool keeps_progress_;
  ProgressFile kept_;
  Progress progress_;
  Loader loader_;
  Position at_;
  Amount done_;
  uint64_t refused_ = 0;
  std::set<uint64_t> refused_ahead_;  // lines that a resumed load would meet again
  std::chrono::steady_clock::time_point kept_at_ = std::chrono::steady_clock::now();
};

}  // namespace

int run(Session& session, const LoadVerb& verb) {
  // Or every line would be refused, and count as done.
  if (const Status status = check_bucket(session); !status.ok()) return fail(status);
  const Result<RingOutline> ring = ring_outline(session.store(), session.target().timeout);
  if (!ring.ok()) return fail(ring.status());
  return Load(session, verb, {ring->member_ids.begin(), ring->member_ids.end()}).run();
}

}  // namespace ringkv::tools
