// Lets exports read a cluster as it was at one moment, while its writers go on (docs/backup.md).
//
//   auto cut = ringkv::Cut::take(*db);
//   if (!cut.ok()) …
//   auto page = ringkv::WholeKeys(*db).export_page({.bucket = "orders", .cut = (*cut)->id()});
//
// The members keep that state on their disks for as long as the Cut lives, but for at most 24 hours. The
// store must outlive the Cut. Taking and destroying a Cut wait, so a store's callback must do neither.
#pragma once

#include <chrono>
#include <future>
#include <memory>
#include <thread>

#include "ringkv/whole_keys.h"

#pragma GCC visibility push(default)
namespace ringkv {

class Cut {
 public:
  // Makes up to three tries, a second apart. Each pauses all writes for about one round trip. While other
  // clients take or keep moments, it also waits up to a minute for its turn.
  // FORBIDDEN without the role read:*.
  static Result<std::unique_ptr<Cut>> take(Store& store,
                                           std::chrono::milliseconds timeout = kRequestTimeoutDefault);
  ~Cut();

  const CutId& id() const { return id_; }
  // `now_ms` is the moment. A member is `up` if the cut includes its store.
  const Survey& survey() const { return survey_; }

 private:
  Cut(Store& store, CutId id, Survey survey);
  void renew_until_ended();

  Store& store_;
  const CutId id_;
  const Survey survey_;
  std::promise<void> end_;
  const std::future<void> ended_ = end_.get_future();
  std::thread renewer_;
};

}  // namespace ringkv
#pragma GCC visibility pop
