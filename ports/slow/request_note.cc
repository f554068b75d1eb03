#include "ports/slow/request_note.h"

#include <algorithm>

namespace ringkv {
namespace {

// Nearly every request has the same caller and bucket as an earlier one, and comparing is cheaper than
// copying.
void set_text(std::string& text, std::string_view value) {
  if (text != value) text = value;
}

}  // namespace

void RequestNote::Subject::set(std::string_view whole_bucket, std::string_view whole_key) {
  set_text(bucket, whole_bucket.substr(0, FinishedRequest::kNameBytesMax));
  key = whole_key.substr(0, FinishedRequest::kNameBytesMax);
}

void RequestNote::set(const Caller& caller, std::string_view operation, std::string_view bucket,
                      std::string_view key) {
  door_ = caller.door;
  token_ = caller.principal.token;
  set_text(token_name_, token_ == 0 ? std::string_view() : caller.principal.name);
  set_text(address_, caller.from);
  operation_ = operation;
  subject_.set(bucket, key);
  entries_.clear();
}

void RequestNote::set_entries(const std::vector<EncodedEntry>& entries) {
  entries_.resize(std::min<size_t>(entries.size(), kAtomicEntriesMax));
  for (size_t i = 0; i < entries_.size(); ++i) entries_[i].set(entries[i].bucket, entries[i].key);
}

FinishedRequest RequestNote::finished_with(const Status& status) const {
  const size_t index = status.index().value_or(entries_.size());
  const Subject& subject = index < entries_.size() ? entries_[index] : subject_;
  const std::string_view host = address_.empty() ? "embedded" : host_of_caller(address_);
  return {.door = door_,
          .token = token_,
          .token_name = token_name_,
          .address = address_,
          .party = token_ != 0 ? token_name_ : host,
          .operation = operation_,
          .bucket = subject.bucket,
          .key = subject.key,
          .code = status.code(),
          .reason = status.message()};
}

}  // namespace ringkv
