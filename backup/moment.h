// The decisions of a backup that reads a cut. They do no I/O, so the simulator uses them too.
#pragma once

#include <chrono>
#include <set>

#include "backup/cluster_survey.h"
#include "base/requests/admin_requests.h"
#include "base/requests/client_message.h"

namespace ringkv::backup {

inline constexpr int kCutTriesMax = 3;
// A client waits this long for its turn while others take or keep moments. Those tries don't count.
inline constexpr std::chrono::seconds kCutTurnAwaitedFor{60};
inline constexpr std::chrono::seconds kCutTryPause{1};  // A member allows one hold a second.
inline constexpr std::chrono::seconds kCutRenewalEvery{10};

// `tries` includes the one that has given this report.
bool wants_another_cut(const Result<CutReport>& report, int tries);

// Returns what replaces `before`, the last survey of the live cluster. `bucket` is that of BackupOptions.
ClusterSurvey survey_of_cut(const Survey& cut, const ClusterSurvey& before,
                            const std::optional<std::string>& bucket);

// What the pages of one backup were read from.
struct PageSources {
  std::set<uint64_t> cuts;  // 0 stands for the live cluster. It begins with the source of the survey.

  bool is_one_moment() const;
};

}  // namespace ringkv::backup
