// The bytes of a stored value. Copies of a large value share one buffer, so passing a record on costs the
// same whatever its size. A small value is an ordinary string.
#pragma once

#include <concepts>
#include <cstddef>
#include <memory>
#include <string>
#include <string_view>
#include <utility>

namespace ringkv {

struct EntryIndex;  // storage/typed/entry_table.h

class ValueBytes {
 public:
  static constexpr size_t kSharedBytesMin = size_t{4} << 10;

  ValueBytes() = default;
  ValueBytes(std::string bytes) : own_(std::move(bytes)) {  // NOLINT: a string is a value
    if (own_.size() >= kSharedBytesMin) share_own();
  }
  ValueBytes(const char* text) : ValueBytes(std::string(text)) {}  // NOLINT
  // `part` lies within the buffer, which is never changed again. A large part keeps all of the buffer alive.
  ValueBytes(const std::shared_ptr<const std::string>& buffer, std::string_view part);

  std::string_view view() const { return shared_ == nullptr ? std::string_view(own_) : shared_->part; }
  operator std::string_view() const { return view(); }  // NOLINT
  size_t size() const { return view().size(); }
  bool empty() const { return view().empty(); }

  // `within` lies within view().
  ValueBytes part(std::string_view within) const;
  void append(std::string_view suffix);
  // Moves the bytes out, unless another value shares them.
  std::string take() &&;

  // The state of a large hash or set can carry the index of its entries. Any change of the bytes drops it.
  std::shared_ptr<const EntryIndex> index() const { return shared_ == nullptr ? nullptr : shared_->index; }
  void set_index(std::shared_ptr<const EntryIndex> index);

  template <std::convertible_to<std::string_view> Other>
  friend bool operator==(const ValueBytes& bytes, const Other& other) {
    return bytes.view() == std::string_view(other);
  }

 private:
  // `part` lies in `buffer`, or is all of `whole` if there is no buffer.
  struct Shared {
    std::string whole;
    std::shared_ptr<const std::string> buffer;
    std::string_view part;
    std::shared_ptr<const EntryIndex> index;
  };

  void share_own();
  std::shared_ptr<const std::string> buffer() const;

  std::string own_;
  std::shared_ptr<Shared> shared_;
};

}  // namespace ringkv
