#include "tools/simulation/machines/simulated_client.h"

#include <utility>

namespace ringkv::simulation {
namespace {

constexpr Duration kTick = std::chrono::milliseconds(10);
constexpr Duration kTickAtRest = 10 * kTick;

ClientOptions options_of(const SimulatedClient::Settings& settings) {
  ClientOptions options;
  options.nodes = settings.nodes;
  options.route = settings.route;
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
  tick_after(world_.up_to(kTick));
}

Result<VerifiedIdentity> SimulatedClient::verify(const SimulatedCertificate& other) const {
  if (other.root.empty() || settings_.credentials->ca_pem.find(other.root) == std::string::npos)
    return forbidden("the node's certificate does not chain to a trusted CA");
  return proof_of_key(other);
}

void SimulatedClient::submit(ClientRequest request, const ClientPool::Done& done) {
  if (!pool_) open_pool();
  ++under_way_;
  pool_->submit(std::move(request), [this, done](ClientReply reply) {
    --under_way_;
    done(std::move(reply));
  });
  if (ticks_at_ > world_.events.now() + kTick) tick_after(kTick);
}

void SimulatedClient::tick_after(Duration pause) {
  ticks_at_ = world_.events.now() + pause;
  world_.events.at(ticks_at_, [this, number = ++last_tick_] { tick(number); });
}

void SimulatedClient::tick(uint64_t number) {
  if (number != last_tick_) return;
  pool_->on_tick(world_.events.now());
  end_turn();
  tick_after(under_way_ > 0 ? kTick : kTickAtRest);
}

}  // namespace ringkv::simulation
