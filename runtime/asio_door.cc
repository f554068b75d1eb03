#include "runtime/asio_door.h"

#include <fcntl.h>
#include <sys/resource.h>
#include <sys/socket.h>
#include <unistd.h>

#include <algorithm>
#include <cctype>
#include <utility>

#include "base/text.h"
#include "runtime/asio_socket.h"
#include "runtime/asio_transport.h"
#include "runtime/local_socket.h"
#include "util/address.h"

namespace ringkv {
namespace {

using boost::system::error_code;
namespace errors = boost::asio::error;

constexpr int kBacklog = 4096;
constexpr int kAcceptsATurn = 64;

int open_spare() { return ::open("/dev/null", O_RDONLY | O_CLOEXEC); }

Result<AsioDoor::Tcp::endpoint> endpoint_of(boost::asio::io_context& context, const HostPort& address) {
  error_code error;
  const auto numeric = boost::asio::ip::make_address(address.host, error);
  if (!error) return AsioDoor::Tcp::endpoint(numeric, address.port);
  AsioDoor::Tcp::resolver resolver(context);
  const auto found = resolver.resolve(address.host, std::to_string(address.port), error);
  if (error || found.empty())
    return unavailable(cat("can't listen on ", address.to_text(), ": ", error.message()));
  return found.begin()->endpoint();
}

// True for an IP address, and for the names that mean "only this machine" everywhere.
bool says_what_it_binds(std::string host) {
  error_code not_numeric;
  boost::asio::ip::make_address(host, not_numeric);
  if (!not_numeric) return true;
  for (char& letter : host) letter = static_cast<char>(std::tolower(static_cast<unsigned char>(letter)));
  if (host.ends_with('.')) host.pop_back();
  return host == "localhost" || host.ends_with(".localhost") || host == "localhost.localdomain" ||
         host == "ip6-localhost" || host == "ip6-loopback";
}

}  // namespace

AsioDoor::AsioDoor(AsioContext& context, const Listener& listener, size_t& connections,
                   OnAccepted on_accepted, Warn warn)
    : context_(context),
      listener_(listener),
      on_accepted_(std::move(on_accepted)),
      warn_(std::move(warn)),
      connections_max_(connections_max(listener)),
      connections_(connections),
      acceptor_(context.io) {}

AsioDoor::~AsioDoor() { close(); }

size_t AsioDoor::connections_max(const Listener& listener) {
  rlimit limit{};
  if (::getrlimit(RLIMIT_NOFILE, &limit) != 0 || limit.rlim_cur == RLIM_INFINITY) return kDoorConnectionsMax;
  return std::min<size_t>(kDoorConnectionsMax, limit.rlim_cur * listener.descriptors_percent / 100);
}

Result<Address> AsioDoor::open(const Address& text) {
  const Result<HostPort> address = host_port_from(text);
  if (!address.ok()) return address.status();
  const Result<Tcp::endpoint> endpoint = endpoint_of(context_.io, *address);
  if (!endpoint.ok()) return endpoint.status();

  error_code error;
  acceptor_.open(endpoint->protocol(), error);
  if (!error) close_on_fork_.emplace(acceptor_.native_handle());
  if (!error) set_socket_options(acceptor_.native_handle(), listener_.stalls);
  // Without this option, Asio answers ECONNABORTED by blocking until the next connection arrives.
  if (!error) acceptor_.set_option(Tcp::acceptor::enable_connection_aborted(true), error);
  if (!error) acceptor_.set_option(Tcp::acceptor::reuse_address(true), error);
  if (!error) acceptor_.bind(*endpoint, error);
  if (!error) acceptor_.listen(kBacklog, error);
  if (!error) acceptor_.non_blocking(true, error);
  Tcp::endpoint real;
  if (!error) real = acceptor_.local_endpoint(error);
  if (error == errors::address_in_use) {
    return unavailable(cat("can't listen on ", text, ": port ", address->port,
                           " is in use by another process; stop it, or choose another port"));
  }
  if (error) return unavailable(cat("can't listen on ", text, ": ", error.message()));

  // Debian maps a machine's own name to 127.0.1.1.
  if (warn_ && real.address().is_loopback() && !says_what_it_binds(address->host)) {
    warn_(
        cat("the ", listener_.name, " port listens on the loopback address ", real.address().to_string(),
            ", because that is what '", address->host,
            "' resolves to here. Other machines can't connect to it: give this machine's network address, or "
            "correct the name in /etc/hosts"));
  }
  bound_address_ = address_text(real);
  spare_descriptor_ = open_spare();
  wait();
  return HostPort{address->host, real.port()}.to_text();
}

Status AsioDoor::open_local(FileDescriptor socket) {
  error_code error;
  acceptor_.assign(Tcp::v4(), socket.number(), error);
  if (!error) close_on_fork_.emplace(socket.release());
  if (!error) acceptor_.non_blocking(true, error);
  if (error) return unavailable(cat("can't listen on the directory's socket: ", error.message()));
  is_local_ = true;
  spare_descriptor_ = open_spare();
  wait();
  return {};
}

void AsioDoor::close() {
  // This frees the port at once, even if a child of fork() has not closed its copy of the socket yet.
  if (acceptor_.is_open()) ::shutdown(acceptor_.native_handle(), SHUT_RDWR);
  close_on_fork_.reset();
  error_code ignored;
  acceptor_.close(ignored);
  if (spare_descriptor_ >= 0) ::close(std::exchange(spare_descriptor_, -1));
}

void AsioDoor::complain(Time now) {
  complain_from_ = now + std::chrono::minutes(1);
  const bool by_descriptors = connections_ < kDoorConnectionsMax;
  warn_(cat("connections turned away at the ", listener_.name, " port: ", std::exchange(turned_away_, 0),
            ", with ", connections_, " open; ",
            by_descriptors ? "the process needs more file descriptors: ulimit -n, or LimitNOFILE= in its unit"
                           : "that is a node's limit: let clients share connections"));
}

void AsioDoor::on_tick(Time now) {
  if (turned_away_ > 0 && warn_ && now >= complain_from_) complain(now);
  if (!acceptor_.is_open()) return;
  if (spare_descriptor_ < 0) spare_descriptor_ = open_spare();
  if (!waiting_) wait();
}

void AsioDoor::wait() {
  waiting_ = true;
  acceptor_.async_wait(Tcp::acceptor::wait_read, context_.on_loop([this](const error_code& error) {
    if (error == errors::operation_aborted) return;  // closed, maybe destroyed
    waiting_ = false;
    if (!error) accept_all();
  }));
}

// When nothing can be accepted it waits for the next tick, not for readiness: that is there already.
void AsioDoor::accept_all() {
  for (int i = 0; i < kAcceptsATurn && acceptor_.is_open(); ++i) {
    const Accepted accepted = accept_one();
    if (accepted == Accepted::kNone) break;
    if (accepted == Accepted::kNoDescriptors) {
      if (spare_descriptor_ < 0) return;
      refuse_one();
    }
  }
  if (acceptor_.is_open()) wait();
}

AsioDoor::Accepted AsioDoor::accept_one() {
  error_code error;
  Tcp::endpoint from;
  Tcp::socket socket(context_.io);
  is_local_ ? acceptor_.accept(socket, error) : acceptor_.accept(socket, from, error);
  if (error == errors::no_descriptors || error == error_code(ENFILE, boost::system::system_category()))
    return Accepted::kNoDescriptors;
  if (error == errors::connection_aborted || error == errors::interrupted) return Accepted::kOne;
  const bool is_extra = connections_ >= connections_max_;
  if (!error && is_extra && listener_.extra_connections == 0) {
    count_refusal();
    return Accepted::kOne;  // and closed
  }
  if (!error) socket.non_blocking(true, error);
  if (error) return Accepted::kNone;

  set_socket_options(socket.native_handle(), listener_.stalls);
  if (!is_extra) ++connections_;
  Address address = is_local_ ? process_at(socket.native_handle()) : address_text(from);
  on_accepted_(*this, std::move(socket), {.address = std::move(address), .is_extra = is_extra});
  return Accepted::kOne;
}

void AsioDoor::count_refusal() {
  ++turned_away_;
  ++refused_;
}

void AsioDoor::refuse_one() {
  count_refusal();
  ::close(std::exchange(spare_descriptor_, -1));
  error_code ignored;
  {
    Tcp::socket socket(context_.io);
    acceptor_.accept(socket, ignored);
  }
  spare_descriptor_ = open_spare();
}

}  // namespace ringkv
