// A store together with the name of one of its buckets, from Store::bucket().
//
//   const ringkv::Bucket sessions = db.bucket("sessions");
//   const auto got = sessions.get("ada");
//
// Each call is the blocking call of Store, in this bucket unless its options name another. The handle is
// cheap to copy, and any thread may use it. The store must outlive it.
#pragma once

#include <cstdint>
#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "ringkv/atomic.h"
#include "ringkv/group_watch.h"
#include "ringkv/lock.h"
#include "ringkv/mirror.h"
#include "ringkv/store.h"

#pragma GCC visibility push(default)
namespace ringkv {

class Bucket {
 public:
  Bucket(Store& store, std::string name) : store_(&store), name_(std::move(name)) {}

  Store& store() const { return *store_; }
  const std::string& name() const { return name_; }

  // Returns the options with this bucket's name, for the calls of Store that take a callback.
  template <class Options>
  Options named(Options options) const {
    if (options.bucket.empty()) options.bucket = name_;
    return options;
  }

  Result<PutReceipt> put(std::string_view key, std::string_view value, const PutOptions& options = {}) const {
    return store_->put(key, value, named(options));
  }
  Result<GetResult> get(std::string_view key, const GetOptions& options = {}) const {
    return store_->get(key, named(options));
  }
  Result<PutReceipt> remove(std::string_view key, const PutOptions& options = {}) const {
    return store_->remove(key, named(options));
  }
  Result<bool> exists(std::string_view key, const GetOptions& options = {}) const {
    return store_->exists(key, named(options));
  }
  Result<PutReceipt> modify(std::string_view key, const Store::Modifier& function,
                            const ModifyOptions& options = {}) const {
    return store_->modify(key, function, named(options));
  }
  Result<UpdateResult> update(std::string_view key, const std::vector<Operation>& operations,
                              const UpdateOptions& options = {}) const {
    return store_->update(key, operations, named(options));
  }
  Result<int64_t> increment(std::string_view key, int64_t amount = 1,
                            const UpdateOptions& options = {}) const {
    return store_->increment(key, amount, named(options));
  }

  std::vector<Result<GetResult>> get_many(const std::vector<std::string>& keys,
                                          const GetOptions& options = {}) const {
    return store_->get_many(keys, named(options));
  }
  std::vector<Result<PutReceipt>> put_many(const std::vector<PutEntry>& entries,
                                           const PutOptions& options = {}) const {
    return store_->put_many(entries, named(options));
  }
  Result<ScanPage> scan(const ScanOptions& options = {}) const { return store_->scan(named(options)); }
  ScanRange scan_all(const ScanOptions& options = {}) const { return store_->scan_all(named(options)); }
  Result<uint64_t> count(const CountOptions& options = {}) const { return store_->count(named(options)); }

  Result<WatchResult> watch(std::string_view key, const WatchOptions& options = {}) const {
    return store_->watch(key, named(options));
  }
  Result<GroupChanges> watch_group(const GroupWatchOptions& options) const {
    return store_->watch_group(named(options));
  }
  Result<Mirror> mirror(const MirrorOptions& options) const { return store_->mirror(named(options)); }

  Result<AtomicResult> atomic(const std::vector<AtomicEntry>& entries,
                              const AtomicOptions& options = {}) const {
    return store_->atomic(entries, named(options));
  }
  Status transact(const std::function<Status(Transaction&)>& function,
                  const TransactOptions& options = {}) const {
    return store_->transact(function, named(options));
  }
  // Returns a lock that is not acquired yet.
  Lock lock(std::string name, const LockOptions& options = {}) const {
    return {*store_, std::move(name), named(options)};
  }

 private:
  Store* store_;
  std::string name_;
};

}  // namespace ringkv
#pragma GCC visibility pop
