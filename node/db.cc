#include "ringkv/db.h"

#include "base/option_names.h"
#include "node/db_options.h"
#include "node/embedded_peer.h"
#include "node/sharing/shared_db.h"

namespace ringkv {

Result<std::unique_ptr<Db>> Db::open(const Options& options) {
  if (Status status = check_db_options(options); !status.ok())
    return with_option_names(status, options.option_names);
  const Options complete = with_implied_options(options);
  Result<std::unique_ptr<Db>> db = options.shared ? open_shared_db(complete) : open_peer(complete);
  if (!db.ok()) return with_option_names(db.status(), options.option_names);
  return db;
}

}  // namespace ringkv
