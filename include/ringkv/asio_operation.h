// The parts of ringkv/asio.h that programs don't name: they run an AsyncCall as an operation of Boost.Asio.
#pragma once

#include <boost/version.hpp>

#if BOOST_VERSION < 108100
#error "ringkv/asio.h needs Boost 1.81 or later"
#endif

// Older releases can destroy a temporary argument in a co_await expression twice.
#if defined(__GNUC__) && !defined(__clang__) && __GNUC__ < 16
#error "ringkv/asio.h needs GCC 16 or later"
#endif

#include <chrono>
#include <functional>
#include <list>
#include <memory>
#include <mutex>
#include <optional>
#include <utility>
// Boost 1.81 uses std::exchange without including its header, so these must come last.
#include <boost/asio/any_io_executor.hpp>
#include <boost/asio/associated_cancellation_slot.hpp>
#include <boost/asio/associated_executor.hpp>
#include <boost/asio/bind_executor.hpp>
#include <boost/asio/execution_context.hpp>
#include <boost/asio/executor_work_guard.hpp>
#include <boost/asio/post.hpp>
#include <boost/asio/steady_timer.hpp>

#include "ringkv/async_call.h"

#pragma GCC visibility push(default)
namespace ringkv::asio_detail {

namespace asio = boost::asio;

// Owns the operations that are under way. If the execution context ends first, it drops them, so that a later
// answer of the store finds nobody to call.
class Operations : public asio::execution_context::service {
 public:
  using List = std::list<std::shared_ptr<void>>;

  static inline asio::execution_context::id id;  // NOLINT: Asio finds a service by this name.

  using service::service;

  List::iterator add(std::shared_ptr<void> operation) {
    const std::lock_guard lock(mutex_);
    return all_.insert(all_.end(), std::move(operation));
  }

  void remove(List::iterator position) {
    List removed;  // It is destroyed outside the mutex.
    const std::lock_guard lock(mutex_);
    removed.splice(removed.end(), all_, position);
  }

 private:
  void shutdown() override { all_.clear(); }

  std::mutex mutex_;
  List all_;
};

struct Place {
  Store* store = nullptr;
  asio::any_io_executor executor;
  Operations* operations = nullptr;
};

// One call with its handler. The call's steps and the handler run on the handler's executor.
template <class T, class Handler>
class Operation final : private Scheduler {
 public:
  using Executor = asio::associated_executor_t<Handler, asio::any_io_executor>;

  Operation(const Place& place, Handler handler)
      : place_(place),
        handler_(std::move(handler)),
        executor_(asio::get_associated_executor(handler_, place.executor)),
        call_(*place.store, *this) {}

  // The caller must start the call of the result, with its completion(). `types` cancel it.
  static std::shared_ptr<Operation> begin(const Place& place, Handler handler,
                                          asio::cancellation_type types) {
    auto operation = std::make_shared<Operation>(place, std::move(handler));
    operation->position_ = place.operations->add(operation);
    if (auto slot = asio::get_associated_cancellation_slot(operation->handler_); slot.is_connected()) {
      slot.assign([weak = std::weak_ptr(operation), types](asio::cancellation_type type) {
        const std::shared_ptr<Operation> alive = weak.lock();
        if (alive && (type & types) != asio::cancellation_type::none) alive->call_.cancel();
      });
    }
    return operation;
  }

  const Place& place() const { return place_; }
  const Executor& executor() const { return executor_; }
  AsyncCall& call() { return call_; }
  AsyncCall::Done<T> completion() {
    return [this](T result) {  // NOLINT(performance-unnecessary-value-param): some handlers take it over.
      Handler handler = std::move(handler_);
      asio::get_associated_cancellation_slot(handler).clear();
      place_.operations->remove(position_);  // This may destroy the operation.
      std::move(handler)(std::move(result));
    };
  }

 private:
  void post(std::function<void()> step) override {
    asio::post(place_.executor, asio::bind_executor(executor_, std::move(step)));
  }

  void set_timer(std::chrono::steady_clock::time_point time, std::function<void()> wake) override {
    if (!timer_) timer_.emplace(place_.executor);
    timer_->expires_at(time);
    timer_->async_wait([wake = std::move(wake)](const boost::system::error_code& error) {
      if (!error) wake();
    });
  }

  const Place place_;
  Handler handler_;
  const Executor executor_;
  const asio::executor_work_guard<asio::any_io_executor> work_{place_.executor};
  const asio::executor_work_guard<Executor> work_of_handler_{executor_};
  Operations::List::iterator position_;
  std::optional<asio::steady_timer> timer_;
  AsyncCall call_;  // It is destroyed first, so that no other thread posts a step afterwards.
};

// A cancelled write may have happened, which only a terminal cancellation allows.
inline constexpr asio::cancellation_type kCancelsWrite = asio::cancellation_type::terminal;
inline constexpr asio::cancellation_type kCancelsRead = asio::cancellation_type::all;

// `start` gets the Operation and the arguments. A token such as use_awaitable keeps those until it is
// awaited.
template <class T, class Token, class Start, class... Arguments>
auto initiate(const Place& place, asio::cancellation_type types, Token&& token, Start start,
              Arguments... arguments) {
  const auto initiation = [place, types, start](auto handler, Arguments... kept) {
    const auto operation = Operation<T, decltype(handler)>::begin(place, std::move(handler), types);
    start(*operation, std::move(kept)...);
  };
  return asio::async_initiate<Token, void(T)>(initiation, token, std::move(arguments)...);
}

// The same for a function of AsyncCall that takes these arguments and its `done`.
template <class T, class Token, class Member, class... Arguments>
auto initiate_call(const Place& place, asio::cancellation_type types, Token&& token, Member member,
                   Arguments... arguments) {
  // NOLINTNEXTLINE(performance-unnecessary-value-param): some members take them over.
  const auto start = [member](auto& operation, Arguments... kept) {
    (operation.call().*member)(std::move(kept)..., operation.completion());
  };
  return initiate<T>(place, types, std::forward<Token>(token), start, std::move(arguments)...);
}

}  // namespace ringkv::asio_detail
#pragma GCC visibility pop
