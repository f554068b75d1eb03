#include "backup/restore/idle_watch.h"

#include <utility>

#include "backup/backup_requests.h"
#include "base/requests/admin_requests.h"
#include "client/api/calls/reply_result.h"
#include "ringkv/admin.h"

namespace ringkv::backup {
namespace {

constexpr std::chrono::milliseconds kIdleQuestionPause{500};

bool says_idle(const Result<TransferReport>& report) { return report.ok() && report->cluster_is_idle; }

}  // namespace

IdleWatch::IdleWatch(Store& store, std::chrono::milliseconds timeout) : store_(store), timeout_(timeout) {
  answer_->is_idle = says_idle(Admin(store, timeout).transfers());
}

bool IdleWatch::is_idle() {
  const Clock::time_point now = Clock::now();
  if (now >= asked_at_ + kIdleQuestionPause && !answer_->is_awaited.exchange(true)) {
    asked_at_ = now;
    BackupRequests::send(store_, ClientTransfers(), timeout_, [answer = answer_](ClientReply reply) {
      answer->is_idle = says_idle(result_from<TransferReport>(std::move(reply)));
      answer->is_awaited = false;
    });
  }
  return answer_->is_idle;
}

}  // namespace ringkv::backup
