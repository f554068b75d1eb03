#include <functional>
#include <future>
#include <memory>
#include <string_view>
#include <utility>
#include <variant>

#include "base/environment/forks.h"
#include "base/requests/packed_entries.h"
#include "base/requests/page_growth.h"
#include "client/api/calls/own_thread.h"
#include "client/api/calls/reply_result.h"
#include "client/api/keys/scan_call.h"
#include "ringkv/store.h"

namespace ringkv {

// The request's callback shares this, so that the range may end before the answer comes.
struct ScanRange::NextPage {
  ProcessMark process;
  std::promise<ClientReply> answer;
  std::future<ClientReply> reply = answer.get_future();
};

ScanRange::Iterator ScanRange::begin() {
  if (!std::exchange(begun_, true)) advance();
  return Iterator(this);
}

void ScanRange::advance() {
  while (next_packed_ == packed_.size() && next_in_page_ == page_.size()) {  // A page may be empty.
    current_.reset();
    if (last_page_) return;
    if (Status status = turn_page(); !status.ok()) {
      last_page_ = true;
      current_.emplace(std::move(status));
      return;
    }
  }
  if (next_packed_ < packed_.size()) return unpack_entry();
  current_.emplace(std::move(page_[next_in_page_++]));
}

// The new entry takes over the memory of the last one, unless the caller has moved that away.
void ScanRange::unpack_entry() {
  std::string_view rest = std::string_view(packed_).substr(next_packed_);
  const PackedEntry packed = take_packed_entry(rest);
  next_packed_ = packed_.size() - rest.size();

  ScanEntry entry;
  if (current_ && current_->ok()) {
    entry.key.swap((*current_)->key);
    entry.values.swap((*current_)->values);
  }
  entry.key = packed.key;
  entry.values.resize(options_.values ? 1 : 0);
  if (options_.values) entry.values.front() = packed.value;
  current_.emplace(std::move(entry));
}

Status ScanRange::turn_page() {
  ClientReply reply = fetch();
  std::string packed = std::move(reply.outcome);
  const size_t packed_entries = reply.counted_keys;
  Result<ScanPage> page = result_from<ScanPage>(std::move(reply));
  if (!page.ok()) return page.status();

  packed_ = std::move(packed);
  next_packed_ = 0;
  page_ = std::move(page->entries);
  next_in_page_ = 0;
  entries_of_page_ = packed_entries + page_.size();
  last_page_ = page->after.empty();
  options_.after = std::move(page->after);
  options_.wait = {};
  if (!options_.read_ahead || last_page_) return {};
  next_page_ = std::make_shared<NextPage>();
  ask_for_page([next = next_page_](ClientReply found) { next->answer.set_value(std::move(found)); });
  return {};
}

// Where it can't wait for the page that is under way, a new call says why.
ClientReply ScanRange::fetch() {
  const std::shared_ptr<NextPage> next = std::move(next_page_);
  const bool can_wait = next && !next->process.is_inherited() && check_may_wait_for(*store_).ok();
  if (can_wait && next->reply.valid()) return next->reply.get();
  return await_reply(*store_, [this](auto done) { ask_for_page(std::move(done)); });
}

void ScanRange::ask_for_page(std::function<void(ClientReply)> done) {
  ScanOptions options = options_;
  options.limit = next_page_limit(options_, entries_of_page_);
  ClientRequest request = scan_request(options);
  if (auto* scan = std::get_if<ClientScan>(&request.body)) scan->packs_entries = true;
  store_->submit(std::move(request), std::move(done));
}

}  // namespace ringkv
