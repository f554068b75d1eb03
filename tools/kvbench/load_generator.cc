#include "tools/kvbench/load_generator.h"

#include <algorithm>
#include <thread>
#include <utility>

#include "ringkv/atomic.h"

namespace ringkv::tools {
namespace {

constexpr uint64_t kValueOffsets = 4096;
constexpr std::chrono::microseconds kLookForRoomAfter{200};
constexpr std::chrono::milliseconds kPauseAfterFailure{50};

}  // namespace

std::string random_bytes(std::mt19937_64& random, uint64_t size) {
  std::string bytes;
  bytes.reserve(size + 8);
  while (bytes.size() < size) {
    const uint64_t word = random();
    bytes.append(reinterpret_cast<const char*>(&word), sizeof word);
  }
  bytes.resize(size);
  return bytes;
}

uint64_t microseconds(LoadGenerator::Clock::duration time) {
  return static_cast<uint64_t>(std::chrono::duration_cast<std::chrono::microseconds>(time).count());
}

PutOptions put_options_of(const BenchSettings& settings) {
  PutOptions options;
  options.bucket = settings.bucket;
  options.w = settings.w;
  options.durability = settings.durability;
  options.read_first = settings.read_first;
  options.scope = settings.scope;
  return options;
}

LoadGenerator::LoadGenerator(Store& store, KeySpace& keys, const BenchSettings& settings, uint32_t requests,
                             uint64_t seed)
    : store_(store),
      keys_(keys),
      settings_(settings),
      mix_(mix_of(settings.workload)),
      names_(settings.groups),
      requests_(requests),
      put_options_(put_options_of(settings)),
      random_(seed),
      choice_(settings.distribution) {
  get_options_.bucket = settings.bucket;
  get_options_.r = settings.r;
  get_options_.scope = settings.scope;
  random_bytes_ = random_bytes(random_, settings.value_bytes + kValueOffsets);
}

Status LoadGenerator::load(const KeyRange& keys) {
  {
    const std::lock_guard lock(mutex_);
    to_load_ = keys;
    running_ = true;
  }
  send_new();
  std::unique_lock lock(mutex_);
  changed_.wait(lock, [this] { return under_way_ == 0; });
  to_load_.reset();
  running_ = false;
  return load_failure_;
}

void LoadGenerator::start(const Window& window, const std::optional<Pace>& pace, bool by_second) {
  {
    const std::lock_guard lock(mutex_);
    window_ = window;
    pace_ = pace;
    started_ = 0;
    running_ = true;
    if (by_second) second_.emplace();
  }
  send_new();
}

void LoadGenerator::call_until_stopped() {
  while (const std::optional<Request> request = begin_request()) {
    const std::string key = names_.name_of(request->key);
    Status status;
    bool missed = false;
    if (request->kind == OperationKind::kRead) {
      const Result<GetResult> result = store_.get(key, get_options_);
      status = result.status();
      missed = result.ok() && !result->found();
    } else {
      status = store_.put(key, value_of(*request), put_options_).status();
    }
    {
      const std::lock_guard lock(mutex_);
      record(*request, status, missed);
      release(*request);
    }
    if (!status.ok()) std::this_thread::sleep_for(kPauseAfterFailure);
  }
}

void LoadGenerator::top_up() { send_new(); }

std::optional<LoadGenerator::Clock::time_point> LoadGenerator::next_due() const {
  const std::lock_guard lock(mutex_);
  if (!pace_) return std::nullopt;
  const Clock::time_point due = pace_->due(started_);
  // An answer sends what is due by then, and no more: after the last of a backlog nobody would go on.
  return under_way_ < requests_ ? due : std::max(due, Clock::now() + kLookForRoomAfter);
}

void LoadGenerator::stop() {
  std::unique_lock lock(mutex_);
  if (std::exchange(running_, false)) record_unsent();
  changed_.wait(lock, [this] { return under_way_ == 0; });
}

Tally LoadGenerator::take_second() {
  const std::lock_guard lock(mutex_);
  return second_ ? std::exchange(*second_, Tally()) : Tally();
}

Tally LoadGenerator::tally() const {
  const std::lock_guard lock(mutex_);
  return tally_;
}

std::vector<uint64_t> LoadGenerator::successes_by_client() const {
  const std::lock_guard lock(mutex_);
  return successes_by_client_;
}

void LoadGenerator::send_new() {
  if (settings_.blocking) return;
  while (const std::optional<Request> request = begin_request()) send(*request);
}

std::optional<LoadGenerator::Request> LoadGenerator::begin_request() {
  const std::lock_guard lock(mutex_);
  if (under_way_ == requests_) return std::nullopt;
  std::optional<Request> request = next();
  if (!request) return std::nullopt;
  ++under_way_;
  request->client = take_idle_client();
  return request;
}

std::optional<LoadGenerator::Request> LoadGenerator::next() {
  if (!running_) return std::nullopt;
  if (to_load_) return next_to_load();
  Request request{.value_offset = random_() % kValueOffsets, .start = Clock::now()};
  if (pace_) {
    const Clock::time_point due = pace_->due(started_);
    if (due > request.start) return std::nullopt;
    request.start = due;
  }
  if (request.start >= window_.until) return std::nullopt;
  ++started_;
  request.kind = mix_.kind_of(random_());
  const uint64_t readable = keys_.readable();
  request.key = request.kind == OperationKind::kInsert ? keys_.insert() : choice_.choose(readable, random_);
  if (request.kind == OperationKind::kScan || request.kind == OperationKind::kTail)
    choose_range(request, readable);
  if (request.kind == OperationKind::kSale) request.second_key = random_();
  if (request.kind == OperationKind::kAtomic) {
    request.second_key = choice_.choose(readable, random_);
    if (request.second_key == request.key) request.second_key = (request.key + 1) % readable;
  }
  return request;
}

void LoadGenerator::choose_range(Request& request, uint64_t readable) {
  const bool is_tail = request.kind == OperationKind::kTail;
  if (is_tail) request.key = names_.first_in_group_of(request.key);
  request.keys_to_read = is_tail ? settings_.scan_length : 1 + random_() % settings_.scan_length;
  request.keys_owed = std::min(request.keys_to_read, names_.count_from(request.key, readable));
}

uint32_t LoadGenerator::take_idle_client() {
  if (idle_clients_.empty()) {
    successes_by_client_.push_back(0);
    return static_cast<uint32_t>(successes_by_client_.size() - 1);
  }
  const uint32_t client = idle_clients_.back();
  idle_clients_.pop_back();
  return client;
}

std::optional<LoadGenerator::Request> LoadGenerator::next_to_load() {
  if (to_load_->first == to_load_->end || !load_failure_.ok()) return std::nullopt;
  return Request{.key = to_load_->first++, .value_offset = random_() % kValueOffsets, .start = {}};
}

std::string_view LoadGenerator::value_of(const Request& request) const {
  return std::string_view(random_bytes_).substr(request.value_offset, settings_.value_bytes);
}

void LoadGenerator::send(const Request& request) {
  const bool gets = request.kind == OperationKind::kRead || request.kind == OperationKind::kReadModifyWrite;
  if (gets) {
    send_get(request);
  } else if (request.keys_to_read > 0) {
    send_scan(request, {});
  } else if (request.kind == OperationKind::kAtomic || request.kind == OperationKind::kSale) {
    send_atomic(request);
  } else if (request.kind == OperationKind::kConditionalPut) {
    PutOptions options = put_options_;
    options.if_revision = keys_.revision_of(request.key);
    send_put(request, options, false);
  } else {
    send_put(request, put_options_, false);
  }
}

void LoadGenerator::send_get(const Request& request) {
  store_.get(names_.name_of(request.key), get_options_, [this, request](const Result<GetResult>& result) {
    const bool missed = result.ok() && !result->found();
    if (request.kind == OperationKind::kRead || !result.ok()) {
      on_end(request, result.status(), missed);
      return;
    }
    PutOptions options = put_options_;
    options.context = result->context;
    send_put(request, options, missed);
  });
}

void LoadGenerator::send_put(const Request& request, const PutOptions& options, bool missed) {
  store_.put(names_.name_of(request.key), value_of(request), options,
             [this, request, missed](const Result<PutReceipt>& receipt) {
               if (receipt.ok()) {
                 keys_.note_revision(request.key, receipt->revision);
               } else if (receipt.status().code() == StatusCode::kConditionFailed) {
                 return on_false_condition(request, receipt.status().revision());
               }
               on_end(request, receipt.status(), missed);
             });
}

void LoadGenerator::send_atomic(const Request& request) {
  const std::string value(value_of(request));
  std::vector<AtomicEntry> entries;
  if (request.kind == OperationKind::kSale) {
    entries.push_back(AtomicEntry::update(kStockKey, {Operation::increment(-1), Operation::at_least(0)}));
    entries.push_back(
        AtomicEntry::put("bench:order:" + std::to_string(request.second_key), value, {.if_revision = 0}));
  } else {
    for (const uint64_t key : {request.key, request.second_key})
      entries.push_back(AtomicEntry::put(names_.name_of(key), value));
  }
  store_.atomic(entries, {.bucket = settings_.bucket}, [this, request](const Result<AtomicResult>& result) {
    on_end(request, result.status(), false);
  });
}

// A page may be short, so the read follows the cursor until it has its keys. All pages are timed as one.
void LoadGenerator::send_scan(const Request& request, std::string after) {
  const bool is_tail = request.kind == OperationKind::kTail;
  const ScanOptions options{.bucket = settings_.bucket,
                            .prefix = names_.prefix_of(request.key),
                            .after = std::move(after),
                            .limit = static_cast<uint32_t>(request.keys_to_read),
                            .values = true,
                            .from = is_tail ? std::string() : names_.name_of(request.key),
                            .reverse = is_tail,
                            .scope = settings_.scope};
  store_.scan(options, [this, request](const Result<ScanPage>& page) {
    if (!page.ok()) return on_end(request, page.status(), false);
    Request rest = request;
    rest.keys_to_read -= std::min<uint64_t>(rest.keys_to_read, page->entries.size());
    rest.keys_owed -= std::min<uint64_t>(rest.keys_owed, page->entries.size());
    if (rest.keys_to_read > 0 && !page->after.empty()) return send_scan(rest, page->after);
    on_end(request, {}, rest.keys_owed > 0);
  });
}

// The operation starts again, and all of its attempts are timed as one. After the window it is given up. It
// then counts only in the latencies, like every operation that ends so late.
void LoadGenerator::on_false_condition(const Request& request, uint64_t revision) {
  keys_.note_revision(request.key, revision);
  bool is_late = false;
  {
    const std::lock_guard lock(mutex_);
    const Clock::time_point now = Clock::now();
    is_late = now >= window_.until;
    if (now >= window_.from && !is_late) ++tally_.conflicts;
  }
  if (is_late) return on_end(request, {}, false);
  send(request);
}

void LoadGenerator::on_end(const Request& request, const Status& status, bool missed) {
  if (request.kind == OperationKind::kInsert) keys_.inserted(request.key);
  std::optional<Request> following;
  {
    const std::lock_guard lock(mutex_);
    record(request, status, missed);
    if (status.ok()) following = next();
    if (following) {
      following->client = request.client;
    } else {
      release(request);
    }
  }
  if (following) send(*following);
}

void LoadGenerator::record(const Request& request, const Status& status, bool missed) {
  if (to_load_) {
    if (!status.ok() && load_failure_.ok()) load_failure_ = status;
    return;
  }
  const Clock::time_point end = Clock::now();
  const uint64_t took_us = microseconds(end - request.start);
  if (end >= window_.from) tally_.count(status, took_us, missed, end < window_.until);
  if (status.ok() && end >= window_.from && end < window_.until) ++successes_by_client_[request.client];
  if (second_) second_->count(status, took_us, missed, true);
}

void LoadGenerator::release(const Request& request) {
  idle_clients_.push_back(request.client);
  --under_way_;
  changed_.notify_all();
}

// At a rate that the store can't keep up with requests wait here. They have taken as long as this already.
void LoadGenerator::record_unsent() {
  if (!pace_) return;
  for (Clock::time_point due = pace_->due(started_); due < window_.until; due = pace_->due(++started_))
    tally_.count_unsent(microseconds(window_.until - due));
}

}  // namespace ringkv::tools
