#include "tools/kvctl/files/key_reader.h"

#include <algorithm>
#include <utility>

#include "ringkv/store.h"
#include "ringkv/text.h"
#include "tools/common/standard_descriptors.h"

namespace ringkv::tools {
namespace {

constexpr size_t kKeyChunkBytes = kKeyBytesMax + 1;
constexpr size_t kEscapedLineBytesMax = 4 * kKeyBytesMax + 1;  // with a carriage return

}  // namespace

void KeyReader::read_more() {
  buffer_.erase(0, std::exchange(taken_, 0));
  const size_t kept = buffer_.size();
  buffer_.resize(kept + kKeyChunkBytes);
  in_.read(buffer_.data() + kept, kKeyChunkBytes);
  buffer_.resize(kept + static_cast<size_t>(in_.gcount()));
  if (!std::exchange(begun_, true) && buffer_.contains('\0')) raw_ = true;
}

Status KeyReader::bad_entry(StatusCode code, const std::string& why) const {
  return {code, (raw_ ? "key " : "line ") + std::to_string(entries_) + " of the input: " + why};
}

Result<std::optional<std::string>> KeyReader::next() {
  while (true) {
    const size_t found = buffer_.find(raw_ ? '\0' : '\n', taken_);
    if (found == std::string::npos && in_.good() && buffer_.size() - taken_ <= kEscapedLineBytesMax) {
      read_more();
      continue;
    }
    // What ends at a failure may be half of a key, which is another key.
    if (found == std::string::npos && reading_failed(in_)) return invalid_argument("the input can't be read");
    if (taken_ == buffer_.size()) return std::optional<std::string>();
    const size_t end = std::min(found, buffer_.size());
    std::string key = buffer_.substr(taken_, end - taken_);
    taken_ = std::min(end + 1, buffer_.size());
    ++entries_;
    if (!raw_) {
      if (key.contains('\0'))
        return bad_entry(StatusCode::kInvalidArgument, "it has a zero byte; write that as \\x00, or give -0");
      if (key.ends_with('\r')) key.pop_back();
      key = unescaped(key);
    }
    if (key.size() > kKeyBytesMax)
      return bad_entry(StatusCode::kTooLarge, "a key has at most " + std::to_string(kKeyBytesMax) + " bytes");
    // A program that dies while it writes to the pipe leaves half of a key, too.
    if (found == std::string::npos) {
      return bad_entry(StatusCode::kInvalidArgument, display_key(key) + " doesn't end with a " +
                                                         (raw_ ? "zero byte" : "newline") +
                                                         ", so it may be cut off and is not deleted");
    }
    if (!key.empty()) return std::optional(std::move(key));
  }
}

}  // namespace ringkv::tools
