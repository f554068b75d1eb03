// kvnode: one node of a ringkv cluster as a process.
#include <malloc.h>
#include <unistd.h>

#include <array>
#include <future>
#include <iostream>
#include <memory>
#include <mutex>

#include "ringkv/db.h"
#include "ringkv/log.h"
#include "tools/common/environment.h"
#include "tools/common/standard_descriptors.h"
#include "tools/kvnode/descriptors.h"
#include "tools/kvnode/flags.h"
#include "tools/kvnode/join_token.h"
#include "tools/kvnode/offline.h"
#include "tools/kvnode/service_notice.h"
#include "tools/kvnode/setting_warnings.h"
#include "tools/kvnode/settings.h"
#include "tools/kvnode/signals.h"

namespace ringkv::tools {
namespace {

int fail(const Status& status) {
  const bool wrong_use = status.code() == StatusCode::kInvalidArgument;
  std::cerr << "kvnode: " << (wrong_use ? status.message() : status.to_string()) << '\n';
  return wrong_use ? 2 : status.code() == StatusCode::kForbidden ? 5 : 3;
}

Result<Settings> effective_settings(const NodeFlags& flags) {
  const auto warn = [](const std::vector<std::string>& warnings) {
    for (const std::string& warning : warnings) std::cerr << "kvnode: warning: " << warning << '\n';
  };
  std::vector<std::string> known_variables = setting_variables();
  known_variables.emplace_back(kJoinTokenVariable);
  warn(unknown_variable_warnings(ringkv_variables(), known_variables));
  GivenSettings given;
  if (!flags.config.empty()) {
    Result<GivenSettings> file = settings_from_file(flags.config);
    if (!file.ok()) return file.status();
    given = *std::move(file);
  }
  for (const auto& [name, value] : settings_from_environment()) given[name] = value;
  for (const auto& [name, value] : flags.given) given[name] = value;
  Result<Settings> settings = settings_of(given);
  if (settings.ok()) warn(setting_warnings(given, *settings));
  return settings;
}

std::string name_in_log(const Options& options) {
  if (!options.name.empty()) return options.name;
  std::array<char, 256> host{};
  return ::gethostname(host.data(), host.size() - 1) == 0 ? host.data() : "kvnode";
}

void notify(LogFile& log, std::string_view state) {
  const Status told = notify_service_manager(state);
  if (!told.ok()) log.write(LogSeverity::kWarning, "kvnode", told.message());
}

// --dev must still start when a port that it opens by default is taken.
Result<std::unique_ptr<Db>> open_node(const Settings& settings, LogFile& log) {
  Options options = settings.options;
  while (true) {
    Result<std::unique_ptr<Db>> db = Db::open(options);
    if (db.ok()) return db;
    const std::string why = db.status().message();
    const StatusReason reason = db.status().reason();
    if (settings.http_is_optional && reason == StatusReason::kHttpListenFailed) {
      log.write(LogSeverity::kWarning, "kvnode", "starting without HTTP (see --http): " + why);
      options.http_address.clear();
    } else if (settings.resp_is_optional && reason == StatusReason::kRespListenFailed) {
      log.write(LogSeverity::kWarning, "kvnode", "starting without the Redis port (see --resp): " + why);
      options.resp_address.clear();
    } else {
      return db;
    }
  }
}

// Lets the thread that takes SIGHUP reach the node while the node is open.
class TlsReloader {
 public:
  void set_node(Db* db) {
    const std::lock_guard lock(mutex_);
    db_ = db;
  }

  // The node logs a failure itself.
  void reload() {
    const std::lock_guard lock(mutex_);
    if (db_ != nullptr) (void)db_->reload_tls();
  }

 private:
  std::mutex mutex_;
  Db* db_ = nullptr;
};

int serve(Settings settings, const GivenJoinToken& join_token) {
  Result<std::unique_ptr<LogFile>> opened =
      LogFile::open({.file = settings.log_file, .node = name_in_log(settings.options)});
  if (!opened.ok()) return fail(opened.status());
  LogFile& log = **opened;
  TlsReloader tls;
  Signals signals([&] {
    log.reopen();
    tls.reload();
  });
  if (const auto warning = raise_descriptor_limit()) log.write(LogSeverity::kWarning, "kvnode", *warning);
  settings.options.log = [&log](LogSeverity severity, std::string_view room, std::string_view message) {
    log.write(severity, room, message);
  };

  std::promise<Status> left;
  settings.options.on_left = [&](const Status& status) {
    left.set_value(status);
    signals.end();
  };
  settings.options.wait_for_disk_space = !settings.offline;
  settings.options.option_names = OptionNames::kFlags;
  Result<std::unique_ptr<Db>> db = open_node(settings, log);
  if (!db.ok()) {
    const int exit_code = fail(with_offline_advice(with_token_place(db.status(), join_token), settings));
    return db.status().code() == StatusCode::kCorruption ? settings.corruption_exit_code : exit_code;
  }
  signals.serve();
  tls.set_node(db->get());
  const std::string http = (*db)->http_address();
  const std::string resp = (*db)->resp_address();
  std::cout << "ready name=" << (*db)->name() << " peer=" << (*db)->peer_address()
            << " client=" << (*db)->client_address() << " epoch=" << (*db)->epoch()
            << (http.empty() ? "" : " http=" + http) << (resp.empty() ? "" : " resp=" + resp) << std::endl;
  notify(log, "READY=1");
  signals.wait_for_end();
  notify(log, "STOPPING=1");
  tls.set_node(nullptr);
  const Status closed = (*db)->close();
  // What was acknowledged is as safe as it was said to be; only the last flush is missing.
  if (!closed.ok()) log.write(LogSeverity::kWarning, "kvnode", closed.message());
  std::future<Status> membership = left.get_future();
  if (membership.wait_for(std::chrono::seconds(0)) != std::future_status::ready) return 0;
  const Status ended = membership.get();
  return ended.ok() ? 0 : fail(ended);
}

int run(int argc, char** argv) {
  const auto parsed = parse_node_flags(argc, argv);
  if (const int* exit_code = std::get_if<int>(&parsed)) return *exit_code;
  const auto& flags = std::get<NodeFlags>(parsed);
  Result<Settings> settings = effective_settings(flags);
  if (!settings.ok()) return fail(settings.status());
  if (flags.print_config) {
    std::cout << to_toml(*settings);
    return 0;
  }
  if (flags.offline) {
    Result<Settings> offline = go_offline(*settings);
    return offline.ok() ? serve(*std::move(offline), {}) : fail(offline.status());
  }
  const Result<GivenJoinToken> join_token = read_join_token(*settings);
  if (!join_token.ok()) return fail(join_token.status());
  settings->options.join_token = join_token->text;
  // A member doesn't read its join token again, but the token still says that the user expects TLS.
  if (names_join_token(*settings)) settings->options.tls = true;
  const Status status = check_start(*settings);
  if (!status.ok()) return fail(status);
  return serve(*std::move(settings), *join_token);
}

}  // namespace
}  // namespace ringkv::tools

int main(int argc, char** argv) {
  ringkv::tools::hold_standard_descriptors();
  // Large buffers go back to the system when they are freed, instead of raising the size from which it is
  // asked.
  ::mallopt(M_MMAP_THRESHOLD, 256 << 10);
  ::mallopt(M_TRIM_THRESHOLD, 16 << 20);
  return ringkv::tools::run(argc, argv);
}
