#include "tools/simulation/machines/simulated_client.h"

#include <algorithm>
#include <utility>

#include "base/environment/loop.h"

namespace ringkv::simulation {
namespace {

ClientOptions options_of(const SimulatedClient::Settings& settings) {
  ClientOptions options;
  options.nodes = settings.nodes;
  options.route = settings.route;
  options.site = settings.site;
  options.connections = settings.connections;
  if (settings.connections > 1) options.pipeline_depth = 1;  // or the load would never fill the first
  return options;
}

}  // namespace

SimulatedClient::SimulatedClient(World& world, SimulatedNetwork& network, const Settings& settings)
    : world_(world),
      settings_(settings),
      random_(settings.seed),
      host_(network, settings.name),
      clock_(world) {
  if (settings_.credentials == nullptr) open_pool();
}

void SimulatedClient::open_pool() {
  ClientOptions options = options_of(settings_);
  if (settings_.credentials != nullptr && !settings_.credentials->ca_pem.empty()) {
    options.ca_pem = settings_.credentials->ca_pem;
    options.token = settings_.credentials->token;
    host_.set_tls(this);
  }
  host_.attach(pool_.emplace(options, host_, clock_, random_), [this] { end_turn(); });
  ticked_at_ = world_.events.now();
  tick_at(ticked_at_ + world_.up_to(kLoopTick));
}

Result<VerifiedIdentity> SimulatedClient::verify(const SimulatedCertificate& other) const {
  if (other.root.empty() || settings_.credentials->ca_pem.find(other.root) == std::string::npos)
    return forbidden("the node's certificate does not chain to a trusted CA");
  return proof_of_key(other);
}

void SimulatedClient::submit(ClientRequest request, const ClientPool::Done& done) {
  if (!pool_) open_pool();
  pool_->submit(std::move(request), done);
  plan_tick();
}

void SimulatedClient::end_turn() {
  host_.flush();
  if (pool_) plan_tick();
}

void SimulatedClient::plan_tick() {
  if (ticks_at_ <= ticked_at_ + kLoopTick) return;
  const Time now = world_.events.now();
  const Time next = std::max(now, next_tick_at(ticked_at_, pool_->tick_due_at(), now));
  if (next < ticks_at_) tick_at(next);
}

void SimulatedClient::tick_at(Time time) {
  ticks_at_ = time;
  world_.events.at(ticks_at_, [this, number = ++last_tick_] { tick(number); });
}

void SimulatedClient::tick(uint64_t number) {
  if (number != last_tick_) return;
  pool_->on_tick(world_.events.now());
  ticked_at_ = world_.events.now();
  ticks_at_ = Time::max();
  end_turn();
}

}  // namespace ringkv::simulation
