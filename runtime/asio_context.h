// Asio accepts and connects. This header shows Asio, so only runtime/asio_* may include it.
//
// Asio waits on a thread of its own, but all of its objects are used on the loop. Every handler must
// therefore be wrapped by on_loop().
#pragma once

#include <boost/asio/io_context.hpp>
#include <functional>
#include <utility>

#include "ringkv/status.h"

namespace ringkv {

struct AsioContext {
  template <class Handler>
  auto on_loop(Handler handler) {
    return [this, handler = std::move(handler)](const auto&... results) {
      post([handler, results...] { handler(results...); });
    };
  }

  std::function<void(std::function<void()>)> post;  // Any thread may call it.
  boost::asio::io_context io;
  std::function<Status()> ensure_running = {};  // Starts Asio's thread, unless it runs already.
};

}  // namespace ringkv
