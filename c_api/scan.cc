// A scan as a C iterator. Unlike ScanRange, it can go on after an error, and it does not keep its store open.
#include <chrono>
#include <cstddef>
#include <cstdint>
#include <memory>
#include <string>
#include <utility>
#include <vector>

#include "base/requests/key_cursor.h"
#include "base/requests/page_growth.h"
#include "base/requests/revision_context.h"
#include "c_api/cancellation.h"
#include "c_api/errors.h"
#include "c_api/queue.h"
#include "c_api/results.h"
#include "c_api/settings.h"
#include "c_api/store_handle.h"
#include "c_api/waiting_call.h"
#include "ringkv/c.h"
#include "ringkv/store.h"

ringkv_entry_t ringkv::c_api::handle_of_entry(ScanEntry entry) {
  const uint64_t revision = revision_in(entry.context.bytes()).value_or(entry.revision);
  return {.key = std::move(entry.key),
          .read = {.values = std::move(entry.values),
                   .context = std::move(entry.context),
                   .expires_at_ms = entry.expires_at_ms,
                   .type = entry.type,
                   .entries = std::move(entry.entries),
                   .revision = revision},
          .cursor = std::move(entry.cursor)};
}

struct ringkv_scan_t {
 public:
  ringkv_scan_t(std::shared_ptr<ringkv::c_api::ClosableStore> store, ringkv::ScanOptions options,
                std::shared_ptr<ringkv::c_api::Cancellation> cancellation)
      : store_(std::move(store)), cancellation_(std::move(cancellation)), options_(std::move(options)) {}

  size_t buffered_count() const { return page_.size() - next_in_page_; }

  // Returns null at the end, or when a wait has passed. Throws if a page cannot be fetched.
  const ringkv_entry_t* next() {
    store_->require_open();
    while (buffered_count() == 0) {
      if (is_last_page_) return nullptr;
      if (!accept(request_page())) return nullptr;
    }
    current_ = ringkv::c_api::handle_of_entry(std::move(page_[next_in_page_++]));
    return &current_;
  }

  void start(ringkv_queue_t& queue, uint64_t tag) {
    store_->require_open();
    const bool fetches = buffered_count() == 0 && !is_last_page_;
    const auto submit = [&](const auto& done) {
      if (fetches) return store_->borrow()->scan(next_request(), done);
      done(ringkv::ScanPage());
      return ringkv::WaitHandle();
    };
    queue.start<ringkv::ScanPage>(tag, store_, submit, [this, fetches](ringkv::ScanPage page) {
      const bool goes_on = fetches ? accept(std::move(page)) : buffered_count() > 0;
      return goes_on ? new ringkv_results_t(take_buffered()) : nullptr;
    });
  }

 private:
  bool waits() const { return options_.wait.count() > 0; }

  ringkv_results_t take_buffered() {
    ringkv_results_t taken;
    while (buffered_count() > 0)
      taken.of_keys.emplace_back(ringkv::c_api::handle_of_entry(std::move(page_[next_in_page_++])));
    return taken;
  }

  ringkv::ScanOptions next_request() const {
    ringkv::ScanOptions request = options_;
    request.limit = ringkv::next_page_limit(options_, page_.size());
    // A waiting scan gets a cursor only when its wait is over.
    if (!request.after.empty()) request.wait = std::chrono::milliseconds(0);
    return request;
  }

  ringkv::ScanPage request_page() const {
    const ringkv::ScanOptions request = next_request();
    if (request.wait.count() == 0) return ringkv::c_api::value_of(store_->borrow()->scan(request));
    return ringkv::c_api::run_waiting_call<ringkv::ScanPage>(
        *store_, *cancellation_,
        [&request](ringkv::Store& store, auto done) { return store.scan(request, std::move(done)); });
  }

  // Returns false if the page has neither an entry nor a cursor.
  bool accept(ringkv::ScanPage page) {
    page_ = std::move(page.entries);
    if (options_.index.name.empty()) {
      for (ringkv::ScanEntry& entry : page_) entry.cursor = ringkv::cursor_behind_key(entry.key);
    }
    next_in_page_ = 0;
    options_.after = std::move(page.after);
    if (waits() && !page_.empty()) move_wait_past(page_.back().key);
    is_last_page_ = options_.after.empty() && !waits();
    return !page_.empty() || !options_.after.empty();
  }

  void move_wait_past(const std::string& key) {
    if (options_.reverse) {
      options_.wait = std::chrono::milliseconds(0);
    } else {
      options_.from = key + '\0';
      options_.after.clear();
    }
  }

  const std::shared_ptr<ringkv::c_api::ClosableStore> store_;
  const std::shared_ptr<ringkv::c_api::Cancellation> cancellation_;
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
    output = new ringkv_scan_t(store->closable,
                               ringkv::c_api::or_defaults(options).for_scan(
                                   ringkv::c_api::bytes_from(prefix, prefix_size, "prefix")),
                               ringkv::c_api::cancellation_of(options));
  });
}

ringkv_code_t ringkv_scan_next(ringkv_scan_t* scan, const ringkv_entry_t** entry, ringkv_error_t** error) {
  clear_output(entry);
  return guarded(error, [&] {
    const ringkv_entry_t*& output = required(entry, "entry");
    output = required(scan, "scan").next();
  });
}

size_t ringkv_scan_buffered_count(const ringkv_scan_t* scan) { return scan ? scan->buffered_count() : 0; }

void ringkv_scan_free(ringkv_scan_t* scan) { delete scan; }

ringkv_code_t ringkv_start_scan(ringkv_queue_t* queue, uint64_t tag, ringkv_scan_t* scan,
                                ringkv_error_t** error) {
  return guarded(error, [&] { required(scan, "scan").start(required(queue, "queue"), tag); });
}
