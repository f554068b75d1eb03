#include "storage/record/value_bytes.h"

namespace ringkv {

ValueBytes::ValueBytes(const std::shared_ptr<const std::string>& buffer, std::string_view part) {
  if (part.size() < kSharedBytesMin) {
    own_ = part;
  } else {
    shared_ = std::make_shared<Shared>(Shared{.buffer = buffer, .part = part});
  }
}

void ValueBytes::share_own() {
  shared_ = std::make_shared<Shared>(Shared{.whole = std::exchange(own_, {})});
  shared_->part = shared_->whole;
}

std::shared_ptr<const std::string> ValueBytes::buffer() const {
  if (shared_->buffer != nullptr) return shared_->buffer;
  return {shared_, &shared_->whole};
}

ValueBytes ValueBytes::part(std::string_view within) const {
  if (shared_ == nullptr) return {std::string(within)};
  return {buffer(), within};
}

// The result stays unshared, so that many appends in a row copy the value only once.
void ValueBytes::append(std::string_view suffix) {
  if (shared_ != nullptr) own_ = ValueBytes(std::move(*this)).take();
  own_ += suffix;
}

std::string ValueBytes::take() && {
  if (shared_ == nullptr) return std::move(own_);
  const std::shared_ptr<Shared> shared = std::move(shared_);
  if (shared.use_count() == 1 && shared->buffer == nullptr) return std::move(shared->whole);
  return std::string(shared->part);
}

// Other copies of the value may be in use, so this one gets its own description of the buffer.
void ValueBytes::set_index(std::shared_ptr<const EntryIndex> index) {
  if (shared_ == nullptr) return;
  shared_ =
      std::make_shared<Shared>(Shared{.buffer = buffer(), .part = shared_->part, .index = std::move(index)});
}

}  // namespace ringkv
