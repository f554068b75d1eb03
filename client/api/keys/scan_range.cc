#include <utility>

#include "ringkv/store.h"

namespace ringkv {

ScanRange::Iterator ScanRange::begin() {
  if (!std::exchange(begun_, true)) advance();
  return Iterator(this);
}

void ScanRange::advance() {
  current_.reset();
  while (next_in_page_ == page_.size()) {  // a page before the last may be empty
    if (last_page_) return;
    Result<ScanPage> page = store_->scan(options_);
    if (!page.ok()) {
      last_page_ = true;
      current_.emplace(page.status());
      return;
    }
    page_ = std::move(page->entries);
    next_in_page_ = 0;
    last_page_ = page->after.empty();
    options_.after = std::move(page->after);
    options_.wait = {};
  }
  current_.emplace(std::move(page_[next_in_page_++]));
}

}  // namespace ringkv
