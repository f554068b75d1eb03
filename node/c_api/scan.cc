// A scan as a C iterator. Unlike ScanRange, it can go on after an error, and it does not keep its store open.
#include <cstddef>
#include <memory>
#include <utility>
#include <vector>

#include "node/c_api/errors.h"
#include "node/c_api/results.h"
#include "node/c_api/settings.h"
#include "node/c_api/store_handle.h"
#include "ringkv/c.h"
#include "ringkv/store.h"

struct ringkv_scan_t {
 public:
  ringkv_scan_t(std::shared_ptr<ringkv::c_api::ClosableStore> store, ringkv::ScanOptions options)
      : store_(std::move(store)), options_(std::move(options)) {}

  // Returns null at the end. Throws if a page cannot be fetched.
  const ringkv_entry_t* next() {
    store_->require_open();
    while (next_in_page_ == page_.size()) {
      if (is_last_page_) return nullptr;
      fetch_page();
    }
    ringkv::ScanEntry& entry = page_[next_in_page_++];
    current_ = {.key = std::move(entry.key),
                .read = {.values = std::move(entry.values),
                         .expires_at_ms = entry.expires_at_ms,
                         .type = entry.type,
                         .entries = std::move(entry.entries)}};
    return &current_;
  }

 private:
  void fetch_page() {
    ringkv::ScanPage page = ringkv::c_api::value_of(store_->borrow()->scan(options_));
    page_ = std::move(page.entries);
    next_in_page_ = 0;
    is_last_page_ = page.after.empty();
    options_.after = std::move(page.after);
  }

  const std::shared_ptr<ringkv::c_api::ClosableStore> store_;
  ringkv::ScanOptions options_;  // its `after` is the cursor of the next page
  std::vector<ringkv::ScanEntry> page_;
  size_t next_in_page_ = 0;
  bool is_last_page_ = false;
  ringkv_entry_t current_;
};

using ringkv::c_api::clear_output;
using ringkv::c_api::guarded;
using ringkv::c_api::required;

ringkv_code_t ringkv_scan(ringkv_store_t* store, const ringkv_request_options_t* options, const char* prefix,
                          size_t prefix_size, ringkv_scan_t** scan, ringkv_error_t** error) {
  clear_output(scan);
  return guarded(error, [&] {
    ringkv_scan_t*& output = required(scan, "scan");
    required(store, "store").closable->require_open();
    output =
        new ringkv_scan_t(store->closable, ringkv::c_api::or_defaults(options).for_scan(
                                               ringkv::c_api::bytes_from(prefix, prefix_size, "prefix")));
  });
}

ringkv_code_t ringkv_scan_next(ringkv_scan_t* scan, const ringkv_entry_t** entry, ringkv_error_t** error) {
  clear_output(entry);
  return guarded(error, [&] {
    const ringkv_entry_t*& output = required(entry, "entry");
    output = required(scan, "scan").next();
  });
}

void ringkv_scan_free(ringkv_scan_t* scan) { delete scan; }
