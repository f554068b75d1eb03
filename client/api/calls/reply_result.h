// What the public calls make of a reply.
#pragma once

#include <condition_variable>
#include <mutex>
#include <optional>
#include <string>
#include <type_traits>
#include <utility>
#include <variant>

#include "base/requests/admin_requests.h"
#include "base/requests/client_message.h"
#include "client/api/calls/own_thread.h"
#include "ringkv/admin_reports.h"

namespace ringkv {

template <class T>
Result<T> result_from(ClientReply reply) {
  if (!reply.status.ok()) return std::move(reply.status);
  if (T* body = get_body_if<T>(&reply.body)) return std::move(*body);
  return corruption("the node's reply does not match the type of the request");
}

// A member sends its tasks with its transfers.
inline Result<TaskReport> tasks_from(ClientReply reply) {
  Result<TransferReport> report = result_from<TransferReport>(std::move(reply));
  if (!report.ok()) return report.status();
  if (!report->background) return corruption("the node's answer lacks its tasks");
  return *std::move(report->background);
}

// Adds the reply of `member` to the answers, or its error to the reasons of those that gave none.
template <class Report>
void add_reply(const std::string& member, ClientReply reply, Asked<Report>& asked) {
  Result<Report> report = [&reply] {
    if constexpr (std::is_same_v<Report, TaskReport>) {
      return tasks_from(std::move(reply));
    } else {
      return result_from<Report>(std::move(reply));
    }
  }();
  if (report.ok()) {
    asked.answers.push_back({member, *std::move(report)});
  } else {
    asked.unanswered.push_back({member, report.status()});
  }
}

// Waits for the callback of `submit`, which takes one and asks `store`.
template <class Submit>
ClientReply await_reply(const Store& store, const Submit& submit) {
  if (Status status = check_may_wait_for(store); !status.ok()) return {.status = std::move(status)};
  struct {
    std::mutex mutex;
    std::condition_variable answered;
    std::optional<ClientReply> reply;
  } call;
  submit([&call](ClientReply reply) {
    const std::lock_guard lock(call.mutex);
    call.reply = std::move(reply);
    call.answered.notify_one();
  });
  std::unique_lock lock(call.mutex);
  call.answered.wait(lock, [&call] { return call.reply.has_value(); });
  return *std::move(call.reply);
}

}  // namespace ringkv
