// A machine that sends HTTP requests to the nodes of a SmallRing, each on a connection of its own.
#pragma once

#include <cstdint>
#include <string>
#include <string_view>

#include "base/check.h"
#include "base/text.h"
#include "tests/simulation/support/small_ring.h"

namespace ringkv::simulation {

class HttpCaller final : private TransportHandler {
 public:
  struct Response {
    // 0 if the connection ended without a response.
    int status() const { return bytes.starts_with("HTTP/1.1 ") ? std::stoi(bytes.substr(9, 3)) : 0; }
    // Empty if there is no such header.
    std::string header(std::string_view name) const {
      const std::string label = cat("\r\n", name, ": ");
      const size_t at = bytes.find(label);
      if (at >= bytes.find("\r\n\r\n")) return {};
      const size_t start = at + label.size();
      return bytes.substr(start, bytes.find('\r', start) - start);
    }

    std::string bytes;
  };

  explicit HttpCaller(SmallRing& ring) : ring_(ring), host_(ring.network(), "http-caller") {
    host_.attach(*this, [this] { host_.flush(); });
  }

  // `request` is the method and the target. Each line of `headers` ends in CRLF.
  Response call(uint32_t node, std::string_view request, std::string_view headers, std::string_view body) {
    send(node, request, headers, body);
    CHECK(ring_.pass_until([this] { return closed_; }));
    return response_;
  }
  // Like call(), but doesn't wait.
  void send(uint32_t node, std::string_view request, std::string_view headers, std::string_view body) {
    request_ =
        cat(request, " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nContent-Length: ", body.size(),
            "\r\n", headers, "\r\n", body);
    response_ = {};
    closed_ = false;
    connection_ = host_.connect(ring_.node(node).http_address(), {});
  }
  void hang_up() { host_.close(connection_); }

 private:
  void on_accepted(ConnectionId, ListenerId, const Remote&) override {}
  void on_connected(ConnectionId connection, const VerifiedIdentity&) override {
    host_.output(connection) += request_;
  }
  size_t on_bytes(ConnectionId, std::string_view available) override {
    response_.bytes += available;
    return available.size();
  }
  void on_closed(ConnectionId, const Status&) override { closed_ = true; }

  SmallRing& ring_;
  SimulatedHost host_;
  ConnectionId connection_ = 0;
  std::string request_;
  Response response_;
  bool closed_ = false;
};

}  // namespace ringkv::simulation
