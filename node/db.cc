#include "ringkv/db.h"

#include <unistd.h>

#include "base/option_names.h"
#include "client/api/admin/leave.h"
#include "node/db_options.h"
#include "node/embedded_peer.h"
#include "node/sharing/shared_db.h"
#include "runtime/private_files.h"

namespace ringkv {

Result<std::unique_ptr<Db>> Db::open(const Options& options) {
  if (Status status = check_db_options(options); !status.ok())
    return with_option_names(status, options.option_names);
  const Options complete = with_implied_options(options);
  const bool makes_directory = !options.in_memory && !may_exist(complete.data_directory);
  Result<std::unique_ptr<Db>> db = options.shared ? open_shared_db(complete) : open_peer(complete);
  if (db.ok()) return db;
  // An empty directory of mode 0700 would keep another user from founding the store.
  if (makes_directory) ::rmdir(complete.data_directory.c_str());
  return with_option_names(db.status(), options.option_names);
}

Status Db::leave(std::chrono::milliseconds timeout) {
  return leave_cluster(AwaitedStore(*this), timeout).run();
}

}  // namespace ringkv
