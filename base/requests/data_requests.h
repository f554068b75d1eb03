// The requests that read and write keys, and the names of operations. The answers are in ringkv/store.h.
#pragma once

#include <cstddef>
#include <cstdint>
#include <memory>
#include <optional>
#include <string>
#include <string_view>
#include <vector>

#include "base/ids.h"
#include "base/requests/request_traits.h"
#include "base/requests/scan_selection.h"
#include "base/requests/write_kinds.h"
#include "base/ring/token.h"
#include "ringkv/store.h"

namespace ringkv {

// The scope that a client has asked for. A ring without the feature `sites` ignores it.
struct AskedScope {
  std::optional<Scope> scope = {};  // nothing: the bucket's
  SiteNumber site = kNoSite;        // The client's site. kNoSite means that of the node which it asks.

  friend bool operator==(const AskedScope&, const AskedScope&) = default;
};

struct AtomicStep;  // base/requests/atomic_step.h

// A write of any kind. All kinds travel, are counted and are repeated alike.
struct ClientPut {
  std::string bucket;
  std::string key;
  WriteChange change;
  std::optional<std::string> context;  // encoded; nothing: blind; empty: replaces nothing
  uint32_t w = 0;
  std::optional<Durability> durability;
  bool primary = false;
  std::optional<uint64_t> ttl_ms;
  bool read_first = false;  // without a context: takes what r replicas hold; every delete does
  // Of a blind put: the context that its client had last for the key, encoded; joined with what the
  // coordinator holds, so that one client's writes follow each other through whatever coordinator.
  std::string seen;
  OperationId operation;
  Boot first_tried;  // the boot that this operation was sent to before; zero: this is the first try
  // The id of the caller's API token, or zero. Operation ids count only within one token. The node that the
  // client asks sets it, whatever the client sent.
  uint64_t token = 0;
  std::optional<uint64_t> if_revision = {};  // as in PutOptions
  AskedScope scope = {};
  bool ignore_size_limit = false;      // as in ImportOptions
  uint64_t default_expires_at_ms = 0;  // as in PutOptions
  // Only between members. The write is this step of an atomic write.
  std::shared_ptr<const AtomicStep> step = {};
  // Only within a process. These are the hashes of `bucket` and `key`, if the caller has needed them too.
  std::optional<KeyHashes> hashes = {};
  // Only within a process. The caller never repeats the put, so its outcome need not be kept for a retry.
  bool is_sent_once = false;

  const WriteTraits& traits() const { return traits_of(change); }
  bool is_delete() const { return std::holds_alternative<Delete>(change); }
  bool is_atomic() const { return std::holds_alternative<EncodedAtomic>(change); }
  bool is_run() const { return std::holds_alternative<EncodedRun>(change); }
  // Only a restore sends runs, or ignores the size limits of buckets.
  bool is_of_restore() const { return is_run() || ignore_size_limit; }
  // Whether it replaces what its client has seen before, although the caller gave no context.
  bool wants_seen() const { return !context && traits().read_first != ReadFirst::kValue && !is_run(); }

  static constexpr RequestTraits kTraits{.name = "put",
                                         .effect = Effect::kWrite,
                                         .role = Role::kWrite,
                                         .served_by = ServedBy::kCoordinator,
                                         .forwarding = Forwarding::kToOwner};
};

// What a put holds while it is under way.
size_t bytes_of(const ClientPut& put);

// When the value of a put that is made at `now_ms` expires, in ms since 1970. Returns 0 if it never does.
uint64_t expiry_of_put(const ClientPut& put, uint64_t bucket_ttl_ms, uint64_t now_ms);

struct ClientGet {
  std::string bucket;
  std::string key;
  uint32_t r = 0;
  bool values = true;  // false: only whether there are any
  // Only within a node. The reply is an ExistsAnswer with the results of `reads`, which see the join of the
  // key's siblings.
  bool joined = false;
  std::string reads = {};  // They are encoded like an update. Empty: one Operation::read().
  // A long context that the client remembers of the key. The reply's `seen` is the same context without the
  // entries that its marks cover.
  std::string seen = {};
  // Only within a node. The get waits for its confirmation even if r is below a majority.
  bool wants_confirmation = false;
  // Only within a node. The get reads at least a majority, and its reply is a WatchResult.
  bool is_for_watch = false;
  AskedScope scope = {};
  // Only within a node. The get reads this node's copy, which has the caller's own writes whatever their w.
  bool reads_own_copy = false;
  bool is_of_restore = false;  // The node then doesn't count it as a client's (node/data_plane/idleness.h).
  std::vector<std::string> entries = {};

  static constexpr RequestTraits kTraits{
      .name = "get", .effect = Effect::kRead, .role = Role::kRead, .served_by = ServedBy::kCoordinator};
};

// Returns the bytes of memory that a get holds while it waits.
size_t bytes_of(const ClientGet& get);

// Checks ClientGet::entries, which is as in GetOptions. Clients and nodes refuse with the same words.
Status check_entry_names(const ClientGet& get);

// The part of ExportOptions that a scan doesn't have.
struct ExportRange {
  uint64_t first_token = 0;
  uint64_t last_token = 0;
  bool all_acknowledged = false;
  // Nodes use it only for an ordered bucket. The client drops the keys below it from the other pages.
  std::string first_key = {};
  uint64_t cut = 0;                // If not zero, the export reads this cut (see CutReport).
  std::string keeper = {};         // of that cut
  bool salvage = false;            // as in ExportOptions
  SharedSelection selection = {};  // With it, the reply holds a SelectedPage.
};

struct ClientScan {
  std::string bucket;
  std::string prefix;
  std::string after;
  uint32_t limit = 0;
  bool values = false;
  std::optional<ExportRange> exported = {};  // With it, the reply is an EncodedExport.
  std::string from = {};                     // This and the next two are as in ScanOptions.
  std::string until = {};
  bool reverse = false;
  AskedScope scope = {};
  // Only within a node. The scan reads at least a majority, and each entry's value is the key's watch cursor.
  // A key that only a get can decide is listed without a value, even if it is deleted.
  bool lists_cursors = false;
  IndexQuery index = {};
  // The keys of the page are counted in ClientReply::counted_keys instead of being listed
  // (base/requests/key_count.h).
  bool counts = false;
  // Only within a process. The coordinator may put the first entries of the page into ClientReply::outcome
  // (base/requests/packed_entries.h), and their number into ClientReply::counted_keys.
  bool packs_entries = false;

  // Only the scan of an index, or of one group of an ordered bucket, may have them.
  bool has_range_options() const { return !from.empty() || !until.empty() || reverse; }
  bool reads_cut() const { return exported && exported->cut != 0; }
  const ScanSelection* selection() const { return exported ? exported->selection.get() : nullptr; }
  bool reads_index() const { return !index.name.empty() || !index.equal.empty(); }

  static constexpr RequestTraits kTraits{
      .name = "scan", .effect = Effect::kRead, .role = Role::kRead, .served_by = ServedBy::kCoordinator};
};

// Returns the bytes of memory that a scan holds while it waits.
size_t bytes_of(const ClientScan& scan);

struct EncodedExport {
  std::string bytes;  // base/requests/whole_key_codec.h
  uint64_t cut = 0;   // The page is from this cut.
};

// These two inspect the copies of a key. Their answers are reports.
struct ClientLocalGet {
  std::string node;
  std::string bucket;
  std::string key;

  static constexpr RequestTraits kTraits{.name = "local-get",
                                         .effect = Effect::kRead,
                                         .role = Role::kRead,
                                         .served_by = ServedBy::kCoordinator,
                                         .wire = {.field = 5, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) {
    field(self.node, {.number = 1});
    field(self.bucket, {.number = 2});
    field(self.key, {.number = 3});
  }
};

struct ClientExplain {
  std::string bucket;
  std::string key;

  static constexpr RequestTraits kTraits{.name = "explain",
                                         .effect = Effect::kRead,
                                         .role = Role::kRead,
                                         .served_by = ServedBy::kCoordinator,
                                         .wire = {.field = 6, .content = WireContent::kFields}};
  static void fields(auto& self, auto field) {
    field(self.bucket, {.number = 1});
    field(self.key, {.number = 2});
  }
};

struct UpdateOutcome;  // base/requests/update_codec.h

struct ExistsAnswer {
  bool found = false;
  // Only for ClientGet::joined.
  std::shared_ptr<const UpdateOutcome> read = {};
  size_t read_bytes = 0;
  std::optional<uint64_t> revision = {};  // only within a node, and in a consistent bucket
};

// "9f86d081884c7d65.17@4a1b…": client, sequence, and the boot that the operation was first sent to.
struct OperationName {
  OperationId operation;
  Boot boot;
};
std::string to_text(const OperationName& name);
std::optional<OperationName> operation_name_from(std::string_view text);

// A node ends the message of an unknown outcome with these words and the operation's name.
inline constexpr std::string_view kRepetitionAdvice = ": repeat it with operation id ";
std::string_view without_repetition_advice(std::string_view message);

}  // namespace ringkv
