#include <future>
#include <memory>
#include <utility>

#include "base/environment/forks.h"
#include "client/api/calls/own_thread.h"
#include "ringkv/store.h"

namespace ringkv {

// The request's callback shares this, so that the range may end before the answer comes.
struct ScanRange::NextPage {
  ProcessMark process;
  std::promise<Result<ScanPage>> answer;
  std::future<Result<ScanPage>> page = answer.get_future();
};

// Where it can't wait for the page that is under way, a new call says why.
Result<ScanPage> ScanRange::fetch() {
  const std::shared_ptr<NextPage> next = std::move(next_page_);
  const bool can_wait = next && !next->process.is_inherited() && check_may_wait_for(*store_).ok();
  return can_wait && next->page.valid() ? next->page.get() : store_->scan(options_);
}

ScanRange::Iterator ScanRange::begin() {
  if (!std::exchange(begun_, true)) advance();
  return Iterator(this);
}

void ScanRange::advance() {
  current_.reset();
  while (next_in_page_ == page_.size()) {  // a page before the last may be empty
    if (last_page_) return;
    Result<ScanPage> page = fetch();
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
    if (!options_.read_ahead || last_page_) continue;
    next_page_ = std::make_shared<NextPage>();
    store_->scan(options_,
                 [next = next_page_](Result<ScanPage> found) { next->answer.set_value(std::move(found)); });
  }
  current_.emplace(std::move(page_[next_in_page_++]));
}

}  // namespace ringkv
