// Adds up the pages of a count. Any node may serve any page.
#pragma once

#include <cstdint>
#include <utility>
#include <variant>

#include "base/requests/client_message.h"

namespace ringkv {

// The reply must have a page. Its keys are either counted or listed.
inline uint64_t keys_of_page(const ClientReply& reply) {
  return reply.counted_keys + std::get<ScanPage>(reply.body).entries.size();
}

class KeyCount {
 public:
  explicit KeyCount(ClientScan first_page) : next_page_(std::move(first_page)) { next_page_.counts = true; }

  const ClientScan& next_page() const { return next_page_; }
  // Takes the reply to next_page(), or returns its error.
  Status add(const ClientReply& reply) {
    if (!reply.status.ok()) return reply.status;
    const auto* page = std::get_if<ScanPage>(&reply.body);
    if (page == nullptr) return corruption("the node's reply to a count is not a page");
    keys_ += keys_of_page(reply);
    next_page_.after = page->after;
    return {};
  }

  // It has a meaning only after the first page.
  bool is_complete() const { return next_page_.after.empty(); }
  uint64_t keys() const { return keys_; }

 private:
  ClientScan next_page_;
  uint64_t keys_ = 0;
};

}  // namespace ringkv
