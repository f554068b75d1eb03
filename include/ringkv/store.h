// The calls that store and fetch: the same for a peer inside this process (Db) and for a node elsewhere
// (Client).
//
// Keys are 1 to 65,535 bytes, values 0 to 16 MiB, bytes of any kind. An empty value is a value. Every call
// has a deadline and returns by then; every call may be made from any thread. The plain calls wait; the ones
// with a callback return at once and call back once, on the store's own thread (with a malformed option or a
// closed store: from within the call). A callback must not throw, wait, or destroy the store.
// Calls that come faster than they are served get OVERLOADED, and may take a millisecond each to return: keep
// some hundreds under way, not millions.
//
// Of a write there are three answers, never mixed up: ok; a Status that says that nothing was written;
// UNKNOWN_OUTCOME: it may have been, or may yet be, also behind a later write. Repeating the call with
// Status::operation_id() is ok if it is written now or known to have been. Else it is unknown still,
// and says why (or INVALID_ARGUMENT). Once an unknown outcome has a Status::reason(), repeating can't settle
// it: then get the key.
//
// The puts and deletes of one key through one store are applied in the order of their calls. An update is not
// ordered with the other writes that are under way.
#pragma once

#include <chrono>
#include <cstddef>
#include <cstdint>
#include <functional>
#include <iterator>
#include <limits>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <tuple>
#include <utility>
#include <vector>

#include "ringkv/status.h"
#include "ringkv/update.h"

namespace ringkv {
// Internal types. They are declared here so that the shared library doesn't export them.
class AwaitedStore;
struct ClientRequest;
struct ClientReply;
struct PlanOutline;
}  // namespace ringkv

#pragma GCC visibility push(default)
namespace ringkv {

inline constexpr size_t kKeyBytesMax = 65'535;
inline constexpr size_t kOrderedKeyBytesMax = 1024;  // in an ordered bucket
inline constexpr size_t kValueBytesMax = size_t{16} << 20;
inline constexpr size_t kGetEntriesMax = 1000;                  // names in GetOptions::entries
inline constexpr size_t kGetEntriesBytesMax = size_t{1} << 20;  // of those names together
inline constexpr std::chrono::milliseconds kRequestTimeoutDefault{5000};
inline constexpr std::chrono::milliseconds kWaitDefault{30'000};  // of a watch
inline constexpr std::chrono::milliseconds kWaitMax{600'000};     // of a watch or a scan

// What a reader has seen of a key. Opaque; comes from a get or a put and goes into the next put of the same
// key, which then replaces exactly that. Refused for another key, or when damaged.
class Context {
 public:
  Context() = default;
  explicit Context(std::string bytes) : bytes_(std::move(bytes)) {}

  const std::string& bytes() const { return bytes_; }
  bool empty() const { return bytes_.empty(); }

  friend bool operator==(const Context&, const Context&) = default;

 private:
  std::string bytes_;
};

enum class Durability : uint8_t {
  kSynced,    // acknowledged when it is on disk
  kBuffered,  // acknowledged when it is in the log: a power cut can lose the last second
};

// Says which owners of a key count for r and w in a cluster with several sites (docs/sites.md). Every write
// is sent to all sites, whatever its scope. A request without a scope has that of its bucket. A request with
// the other scope ignores the bucket's r and w, and uses a majority by default.
enum class Scope : uint8_t {
  kGlobal,  // the owners in all sites
  kLocal,   // only the owners in the client's site
};

struct PutOptions {
  std::string bucket = {};  // empty: the default bucket
  // Nothing: a blind put takes what its coordinator holds. Empty: replaces nothing. The write gets
  // CONDITION_FAILED if the key has had an update that the context has not seen (docs/data-types.md).
  std::optional<Context> context = {};
  // Without a context: takes what r replicas hold, as every delete without one does.
  bool read_first = false;
  uint32_t w = 0;                             // acknowledgements; 0: the bucket's default
  std::optional<Durability> durability = {};  // nothing: the node's default
  bool primary = false;                       // only owners' acknowledgements count
  std::optional<std::chrono::milliseconds> ttl = {};
  std::string operation_id = {};  // of an earlier try, to learn or repeat its outcome
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
  // Only in a consistent bucket (docs/consistent.md). The write is made only if the key has this revision,
  // and otherwise gets CONDITION_FAILED. 0 means that the key must be absent. A context is such a condition
  // too.
  std::optional<uint64_t> if_revision = {};
  std::optional<Scope> scope = {};
  // If neither the put nor its bucket has a ttl, the value expires at this time, in ms since 1970, but within
  // 100 years. 0: it never does. Only put and put_many use it.
  uint64_t default_expires_at_ms = 0;
};

// Returns Status::operation_id(). If the caller has made a new Status from the code and the message of a
// write's UNKNOWN_OUTCOME, it finds the id in that message. Empty: there is none.
std::string operation_id_in(const Status& status);

struct GetOptions {
  std::string bucket = {};
  uint32_t r = 0;  // answers; 0: the bucket's default
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
  std::optional<Scope> scope = {};
  // If it names fields of a hash or members of a set, the result has only those of them that exist. A key of
  // another type gives INVALID_ARGUMENT with StatusReason::kWrongType. Store::exists refuses this option.
  std::vector<std::string> entries = {};
};

// One acknowledgement of a put: which node, how safe, and for whom where it only holds a hint.
struct Acknowledgement {
  enum class Kind : uint8_t { kSynced, kBuffered, kHint };

  std::string node;
  Kind kind = Kind::kSynced;
  std::string hint_for;

  friend bool operator==(const Acknowledgement&, const Acknowledgement&) = default;
};

struct PutReceipt {
  uint64_t epoch = 0;
  // Of what the put left behind. Empty where siblings stayed beside it, which the writer may not have seen,
  // and for a repeated operation: get the key before the next put.
  Context context;
  std::vector<Acknowledgement> acks;
  std::string operation_id;
  // In a consistent bucket, this is the key's revision after the write. It is 0 after a delete.
  uint64_t revision = 0;
  // Only the writes of a restore set this. Too few owners have answered, so an older value may have survived.
  bool unconfirmed = false;
};

struct GetResult {
  std::vector<std::string> values;  // the siblings, each distinct value once; empty: not found
  Context context;                  // also of a key that is not there: its deletes are part of what was seen
  uint64_t epoch = 0;
  // A later quorum read may return an older value. This is set if the get's r is below a majority, or if too
  // few owners could be reached.
  bool unconfirmed = false;
  // When the first of the values expires, in ms since 1970. 0: none does.
  uint64_t expires_at_ms = 0;
  // A counter, hash or set always has one value. That of a hash is a JSON object and that of a set a JSON
  // array, in which bytes that are not UTF-8 become U+FFFD. `entries` has their exact bytes.
  ValueType type = ValueType::kString;
  std::vector<ValueEntry> entries = {};
  // The key's token, if its bucket is ordered. In a plain bucket the token follows from the key alone.
  std::optional<uint64_t> group_token = {};
  // In a consistent bucket, each write gives its key a higher revision. It is 0 for an absent key, and in
  // other buckets.
  uint64_t revision = 0;
  // When the last of the values expires, in ms since 1970. It is 0 if one of them never does. Only a get
  // and the watch of a key set it.
  uint64_t last_expires_at_ms = 0;

  bool found() const { return !values.empty(); }
};

// Makes a scan read an index of its bucket (docs/indexes.md). All values are text, also those of a number
// field, and have at most 1,024 bytes.
struct IndexQuery {
  std::string name = {};
  std::vector<std::string> equal = {};  // the values of the index's leading fields
};

// A scan of an ordered bucket whose prefix contains the bucket's separator reads one group, in byte order.
// Any other scan walks the whole bucket in token order.
struct ScanOptions {
  std::string bucket = {};
  std::string prefix = {};
  std::string after = {};  // a cursor from an earlier page; empty: from the start
  uint32_t limit = 0;      // entries a page at most; 0: as many as fit
  bool values = false;     // keys only, or with their values
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
  // These three are only for the scan of one group, and give INVALID_ARGUMENT elsewhere. The bounds are whole
  // keys of that group, and an empty one is no bound. `from` is included and `until` is excluded, in both
  // directions.
  std::string from = {};
  std::string until = {};
  bool reverse = false;  // The highest key comes first.
  // Only for the scan of one group. If the range has no key, the scan answers when one appears, or with an
  // empty page after this time. `timeout` then counts from the end of the wait.
  std::chrono::milliseconds wait{0};
  std::optional<Scope> scope = {};
  // With an index, the rows come in the order of its fields. `from` and `until` then bound the first field
  // that `equal` leaves open, and `reverse` works too. A page has 100 rows by default, and at most 1,000.
  // `prefix` and `wait` give INVALID_ARGUMENT.
  IndexQuery index = {};
  // Only for scan_all, which then fetches the next page while the caller works on this one. That page may
  // lack what the caller has written meanwhile.
  bool read_ahead = false;
};

struct ScanEntry {
  std::string key;
  std::vector<std::string> values;
  // When the first of the key's values expires, in ms since 1970. 0: none does, or the node is too old to
  // tell.
  uint64_t expires_at_ms = 0;
  ValueType type = ValueType::kString;
  std::vector<ValueEntry> entries = {};  // as in GetResult, if the scan asks for values
  Context context = {};  // as in GetResult, if the scan reads one group or an index, and asks for values
  // Only the scan of an index sets these two.
  uint64_t revision = 0;    // as in GetResult
  std::string cursor = {};  // With this as ScanOptions::after, a scan continues behind this row.

  // `auto& [key, values] = entry` binds these two fields, however many others there are.
  template <size_t kField>
  auto& get() & {
    return std::get<kField>(std::tie(key, values));
  }
  template <size_t kField>
  const auto& get() const& {
    return std::get<kField>(std::tie(key, values));
  }
  template <size_t kField>
  auto&& get() && {
    return std::move(get<kField>());
  }
};

struct ScanPage {
  std::vector<ScanEntry> entries;  // in the scan's order; may be empty before the end
  std::string after;               // the cursor of the next page; empty: this was the last
};

struct CountOptions {
  std::string bucket = {};
  std::string prefix = {};  // Only the keys that begin with it count. The owners then scan for them.
  // It applies to each page. A count that has to scan takes a page for about 10,000 keys.
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
  std::optional<Scope> scope = {};
};

struct WatchOptions {
  std::string bucket = {};
  std::string after = {};  // the cursor of an earlier result; empty: the watch answers at once
  std::chrono::milliseconds wait = kWaitDefault;
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;  // It counts from the end of the wait.
};

struct WatchResult {
  bool changed = false;  // False if the wait has ended and the key still matches the cursor.
  GetResult state;       // It is always filled, and never unconfirmed.
  std::string after;     // The cursor of this state. It works at every node, also after restarts.
};

// Ends a watch, a waiting scan or a count early. Destroying the handle does not.
class WaitHandle {
 public:
  WaitHandle() = default;

  // The callback gets UNAVAILABLE with StatusReason::kWaitCancelled, unless an answer comes first. Any thread
  // may call this. It does nothing once the callback has begun, even if the store is gone.
  void cancel() const {
    if (cancel_) cancel_();
  }

 private:
  friend class Mirror;
  friend class Store;
  explicit WaitHandle(std::function<void()> cancel) : cancel_(std::move(cancel)) {}

  std::function<void()> cancel_;
};

class Store;

// All entries of a scan, for a range-based for loop. It fetches one page at a time, and can be walked once.
// If a page can't be fetched, the last element is a failed Result. The store must outlive the range.
//
//   for (const auto& entry : store.scan_all({.prefix = "user:"})) {
//     if (!entry.ok()) return entry.status();
//     std::cout << entry->key << '\n';
//   }
class ScanRange {
 public:
  class Iterator {
   public:
    using value_type = Result<ScanEntry>;
    using difference_type = std::ptrdiff_t;

    Result<ScanEntry>& operator*() const { return *range_->current_; }
    Iterator& operator++() {
      range_->advance();
      return *this;
    }
    void operator++(int) { ++*this; }
    bool operator==(std::default_sentinel_t) const { return !range_->current_; }

   private:
    friend class ScanRange;
    explicit Iterator(ScanRange* range) : range_(range) {}

    ScanRange* range_;
  };

  ScanRange(Store& store, ScanOptions options) : store_(&store), options_(std::move(options)) {}

  Iterator begin();
  std::default_sentinel_t end() const { return {}; }

 private:
  struct NextPage;

  void advance();
  void unpack_entry();
  Status turn_page();
  ClientReply fetch();
  void ask_for_page(std::function<void(ClientReply)> done);

  Store* store_;
  ScanOptions options_;  // its `after` is the cursor of the next page
  std::string packed_;   // These entries of the page come before those in `page_`.
  size_t next_packed_ = 0;
  std::vector<ScanEntry> page_;
  size_t next_in_page_ = 0;
  size_t entries_of_page_ = 0;
  bool begun_ = false;
  bool last_page_ = false;
  std::optional<Result<ScanEntry>> current_;  // nothing at the end
  std::shared_ptr<NextPage> next_page_;       // only while it reads ahead
};

// One write of put_many. Its context, if it has one, is used instead of the context of the options.
struct PutEntry {
  std::string key;
  std::string value;
  std::optional<Context> context = {};
};

// The function of Store::modify returns this decision. A string converts to "store this value".
class Modification {
 public:
  enum class Kind : uint8_t { kPut, kRemove, kKeep };

  Modification(std::string value) : value_(std::move(value)) {}  // NOLINT: a value is a modification
  Modification(const char* value) : value_(value) {}             // NOLINT
  static Modification remove() { return Modification(Kind::kRemove); }
  static Modification keep() { return Modification(Kind::kKeep); }  // writes nothing

  Kind kind() const { return kind_; }
  const std::string& value() const { return value_; }

 private:
  explicit Modification(Kind kind) : kind_(kind) {}

  Kind kind_ = Kind::kPut;
  std::string value_;
};

struct ModifyOptions {
  std::string bucket = {};
  uint32_t r = 0;  // as in GetOptions
  uint32_t w = 0;  // this and the next three are as in PutOptions
  std::optional<Durability> durability = {};
  bool primary = false;
  std::optional<std::chrono::milliseconds> ttl = {};
  // For all reads, writes and pauses together. The time that the function takes doesn't count.
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
  // In a consistent bucket, the write fails if another one has come after the read. The key is then read and
  // the function is called again, up to this many times in all. It must be at least 1. By default, only the
  // timeout limits the attempts.
  uint32_t attempts = std::numeric_limits<uint32_t>::max();
  std::optional<Scope> scope = {};  // of both the read and the write
};

struct UpdateOptions {
  std::string bucket = {};
  uint32_t w = 0;  // this and the next three are as in PutOptions
  std::optional<Durability> durability = {};
  bool primary = false;
  std::string operation_id = {};
  // False: if an operation has a fault, the update fails and writes nothing. True: that operation is skipped,
  // and its result names the fault.
  bool keep_going = false;
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
  std::optional<uint64_t> if_revision = {};  // as in PutOptions
  std::optional<Scope> scope = {};
};

struct UpdateResult {
  std::vector<OperationResult> results;  // one for each operation
  bool written = false;                  // False if the operations changed nothing.
  PutReceipt receipt = {};
};

// These four are defined in ringkv/group_watch.h and ringkv/mirror.h.
struct GroupWatchOptions;
struct GroupChanges;
struct MirrorOptions;
class Mirror;

// These three are defined in ringkv/atomic.h.
struct AtomicEntry;
struct AtomicResult;
class Transaction;

struct AtomicOptions {
  std::string bucket = {};        // for the entries that name none
  std::string operation_id = {};  // as in PutOptions
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;
};

struct TransactOptions {
  std::string bucket = {};                                     // for the calls that name none
  std::chrono::milliseconds timeout = kRequestTimeoutDefault;  // for all runs of the function together
};

class Bucket;  // It is defined in ringkv/bucket.h.

class Store {
 public:
  virtual ~Store() = default;

  // Returns a handle whose calls go to this bucket. It sends nothing, so it doesn't check that the bucket
  // exists.
  Bucket bucket(std::string name);

  Result<PutReceipt> put(std::string_view key, std::string_view value, const PutOptions& options = {});
  Result<GetResult> get(std::string_view key, const GetOptions& options = {});
  Result<PutReceipt> remove(std::string_view key, const PutOptions& options = {});
  Result<bool> exists(std::string_view key, const GetOptions& options = {});
  Result<ScanPage> scan(const ScanOptions& options = {});
  // Returns how many keys a scan with values would list. Like a scan, it is not a snapshot. Without a prefix,
  // it reads records only where the owners differ or keys have just expired (docs/clients.md#counting-keys).
  Result<uint64_t> count(const CountOptions& options = {});

  // Answers as soon as the key differs from the cursor, or when the wait has ended (docs/watch.md). The
  // answer is the present state, so quick writes may be merged. It never goes back in time.
  Result<WatchResult> watch(std::string_view key, const WatchOptions& options = {});

  // Reports the new, changed, deleted and expired keys under a prefix within one group of an ordered bucket.
  Result<GroupChanges> watch_group(const GroupWatchOptions& options);
  // Keeps those keys in this process. It returns once the mirror is complete.
  Result<Mirror> mirror(const MirrorOptions& options);

  // Walks all pages of a scan. `limit` is the size of a page, and `timeout` applies to each page. Without
  // a limit, the first page has 100 entries, and the later ones grow. Only the first page may wait.
  ScanRange scan_all(ScanOptions options = {}) { return {*this, std::move(options)}; }

  // These two keep many requests in flight, and return one result for each key, in the order given. They are
  // not atomic: some keys can fail while others succeed. The timeout applies to each key. Writes of one key
  // happen in the order given. The `if_revision` of the options is checked for each entry by itself.
  std::vector<Result<GetResult>> get_many(const std::vector<std::string>& keys,
                                          const GetOptions& options = {});
  std::vector<Result<PutReceipt>> put_many(const std::vector<PutEntry>& entries,
                                           const PutOptions& options = {});

  // Reads the key, calls `function` with its siblings (none if the key doesn't exist), and writes what that
  // returns in place of exactly those siblings. In most buckets this is not a transaction: a concurrent put
  // stays as a sibling, and the next modify receives both. After a concurrent update, such as an increment,
  // modify begins again as it does in a consistent bucket.
  //
  // If neither the options nor the bucket have a ttl, the new value keeps the latest expiry of the siblings.
  // If one of them never expires, neither does the new value.
  //
  // In a consistent bucket it is a compare-and-set. If another write has come after the read, nothing is
  // written, and modify begins again after a random pause. It returns CONDITION_FAILED when it has no attempt
  // or no time left. At most one result of the function is ever written.
  //
  // The function runs at most once in each attempt, on the caller's thread; an exception from it passes
  // through, and nothing is written. While the outcome of the write is unknown, the write is repeated with
  // its operation id, so it is applied at most once. UNKNOWN_OUTCOME means that it could not be settled
  // within the timeout. After Modification::keep(), the receipt has the context that was read and no
  // acknowledgements.
  using Modifier = std::function<Modification(const std::vector<std::string>& siblings)>;
  Result<PutReceipt> modify(std::string_view key, const Modifier& function,
                            const ModifyOptions& options = {});

  // Applies the operations to one key, in order and in one step (docs/data-types.md). Unlike puts, the
  // updates of one key that are under way at once may be applied in any order.
  Result<UpdateResult> update(std::string_view key, const std::vector<Operation>& operations,
                              const UpdateOptions& options = {});
  // Adds to a counter, and returns its new value.
  Result<int64_t> increment(std::string_view key, int64_t amount = 1, const UpdateOptions& options = {});

  // Changes keys of consistent buckets together, or changes nothing (docs/atomic.md). Status::index() names
  // the entry that has failed. It is not ordered with the other writes that are under way.
  Result<AtomicResult> atomic(const std::vector<AtomicEntry>& entries, const AtomicOptions& options = {});

  // Calls `function` on the caller's thread, and makes its changes in one atomic write. If a key that it has
  // read has changed meanwhile, the function runs again after a random pause, until the timeout. It never
  // runs again after an unknown outcome. If it fails or throws, nothing is written.
  Status transact(const std::function<Status(Transaction&)>& function, const TransactOptions& options = {});

  template <class T>
  using Callback = std::function<void(Result<T>)>;

  void put(std::string_view key, std::string_view value, const PutOptions& options,
           Callback<PutReceipt> done);
  void get(std::string_view key, const GetOptions& options, Callback<GetResult> done);
  void remove(std::string_view key, const PutOptions& options, Callback<PutReceipt> done);
  WaitHandle scan(const ScanOptions& options, Callback<ScanPage> done);    // Only a wait can be cancelled.
  WaitHandle count(const CountOptions& options, Callback<uint64_t> done);  // It is cancelled between pages.
  WaitHandle watch(std::string_view key, const WatchOptions& options, Callback<WatchResult> done);
  WaitHandle watch_group(const GroupWatchOptions& options, Callback<GroupChanges> done);
  WaitHandle mirror(const MirrorOptions& options, Callback<Mirror> done);
  void update(std::string_view key, const std::vector<Operation>& operations, const UpdateOptions& options,
              Callback<UpdateResult> done);
  void atomic(const std::vector<AtomicEntry>& entries, const AtomicOptions& options,
              Callback<AtomicResult> done);

 private:
  friend class Admin;
  friend class AsyncCall;
  friend class AwaitedStore;
  friend class BackupRequests;
  friend class Cut;
  friend class ScanRange;
  friend class WholeKeys;
  // Hands one request over; the callback gets the reply or why there is none.
  virtual void submit(struct ClientRequest request, std::function<void(struct ClientReply)> done) = 0;
  WaitHandle submit_wait(struct ClientRequest request, std::function<void(struct ClientReply)> done);
  void start_exists(std::string_view key, const GetOptions& options, Callback<bool> done);
};

}  // namespace ringkv
#pragma GCC visibility pop

template <>
struct std::tuple_size<ringkv::ScanEntry> : std::integral_constant<size_t, 2> {};
template <size_t kField>
struct std::tuple_element<kField, ringkv::ScanEntry>
    : std::tuple_element<kField, std::tuple<std::string, std::vector<std::string>>> {};
