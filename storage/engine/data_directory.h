// A node's directory on disk:
//
//   DIR/        mode 0700, if the node owns it and it holds no other files
//     LOCK      the pid of the one process that has it open (held by an advisory lock)
//     FORMAT    the version of everything below; a newer one is refused with both numbers
//     IDENTITY  node id, disk id, name, cluster id: made once
//     DISPUTED  if not empty: a cluster that this node has not joined expects a member at its address
//     LOCAL     where programs on this machine reach the node (runtime/local_node.h)
//     SHARED    the options of the processes that share the store, and their locks (runtime/sharing_group.h)
//     SOCKET    where those reach the node (runtime/local_socket.h)
//     tls/      keys and certificates; beside it join.token and audit.log (docs/security.md)
//     db/       RocksDB
//     damaged/  the originals of damaged table files, blob files and logs of db/
//     log/      for --log-file
//
#pragma once

#include <cstdint>
#include <filesystem>
#include <memory>
#include <string>
#include <string_view>

#include "base/environment/random.h"
#include "base/ids.h"
#include "ringkv/status.h"
#include "storage/engine/files.h"

namespace ringkv {

inline constexpr uint32_t kFormatVersion = 1;

struct Identity {
  NodeId node;
  DiskId disk;
  ClusterId cluster;
  std::string name;
  bool founded = false;  // db/ holds a ring since then: a start that finds none has lost its data

  friend bool operator==(const Identity&, const Identity&) = default;
};

// Reads IDENTITY without opening the directory. The node id is zero if there is no such file.
Result<Identity> read_identity(const Files& files, const std::filesystem::path& directory);

// Open for as long as it lives. Blocks; used before the loop starts.
class DataDirectory {
 public:
  // Makes the directory when it is missing. FORBIDDEN when another live process has it (names the pid) or
  // when FORMAT is newer; CORRUPTION when IDENTITY is damaged; UNAVAILABLE for errors of the file system,
  // naming the file. `files` outlives it.
  static Result<std::unique_ptr<DataDirectory>> open(const std::filesystem::path& directory,
                                                     Files& files = system_files());

  DataDirectory(const DataDirectory&) = delete;
  DataDirectory& operator=(const DataDirectory&) = delete;

  // Not OK if the directory could not be closed to other users. The node can work nevertheless.
  const Status& privacy() const { return claim_->privacy; }

  // Not OK if the path no longer leads to the directory that was opened. Any thread may call it.
  Status check_in_place() const;

  // For a start that has failed before it could talk to another node. If this open has begun the store, the
  // directory is left as it was found.
  void discard_if_new() { claim_->discard_new_store(); }

  bool has_identity() const { return static_cast<bool>(identity_.node); }
  const Identity& identity() const { return identity_; }

  // At the first start, and again by one that has never become a member of a cluster. Written to a temporary
  // name, synced, renamed, the directory synced.
  Status write_identity(const Identity& identity);

  // Once the ring is in db/, with the cluster and the node id that a joiner has been given: from then on
  // db/ is never made anew.
  Status mark_founded(const Identity& identity);

  // A disputed node listens for the other cluster again before it serves. If it has no cluster yet, it founds
  // none with --bootstrap-expect. An empty `why` ends the dispute.
  Status write_dispute(std::string_view why);
  bool is_disputed() const;

  std::filesystem::path db_path() const { return path_ / "db"; }
  std::filesystem::path log_path() const { return path_ / "log"; }
  const std::filesystem::path& path() const { return path_; }

 private:
  DataDirectory(Files& files, std::filesystem::path path, std::unique_ptr<Files::Claim> claim,
                Identity identity);

  Files& files_;
  const std::filesystem::path path_;
  const std::unique_ptr<Files::Claim> claim_;
  Identity identity_;
};

}  // namespace ringkv
