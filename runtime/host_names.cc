#include "runtime/host_names.h"

#include <utility>

namespace ringkv {
namespace {

constexpr size_t kHostsKeptMax = 4096;
constexpr Duration kSlow = std::chrono::milliseconds(500);

}  // namespace

void HostNames::find(const std::string& name, Found found) {
  if (hosts_.size() > kHostsKeptMax)
    std::erase_if(hosts_, [](const auto& one) { return one.second.waiting.empty(); });
  Host& host = hosts_[name];
  const bool look_up_is_slow =
      !host.waiting.empty() && !host.addresses.empty() && now_ >= host.asked_at + kSlow;
  if (now_ < host.holds_until || look_up_is_slow) return found(host.addresses);
  host.waiting.push_back(std::move(found));
  if (host.waiting.size() > 1) return;
  host.asked_at = now_;
  look_up_(name, [this, &host](const Result<Addresses>& answer) { on_looked_up(host, answer); });
}

void HostNames::on_looked_up(Host& host, const Result<Addresses>& answer) {
  if (answer.ok()) host.addresses = *answer;
  const Result<Addresses> known = host.addresses.empty() ? answer : Result<Addresses>(host.addresses);
  if (known.ok()) host.holds_until = now_ + kAnswerHolds;
  for (const Found& found : std::exchange(host.waiting, {})) found(known);
}

}  // namespace ringkv
