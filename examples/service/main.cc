// A message service on Boost.Asio with a peer in each of its processes. README.md says how to run it.
#include <ringkv/admin.h>
#include <ringkv/asio.h>

#include <boost/asio.hpp>
#include <chrono>
#include <csignal>
#include <iomanip>
#include <iostream>
#include <random>
#include <sstream>
#include <string>
#include <vector>

namespace asio = boost::asio;
using asio::awaitable;
using asio::ip::tcp;

namespace {

struct Buckets {
  ringkv::AsioStore sessions;  // from a session's id to its user
  ringkv::AsioStore inboxes;   // from USER/ID to a message
  ringkv::AsioStore jobs;      // the job's lock and its report
};

std::string error_line(const ringkv::Status& status) { return "error " + status.to_string(); }

awaitable<std::string> log_in(const Buckets& buckets, std::string user) {
  if (user.empty() || user.find('/') != std::string::npos) co_return "error a name has no slash";
  std::random_device random;
  std::ostringstream id;
  for (int part = 0; part < 4; ++part) id << std::hex << std::setw(8) << std::setfill('0') << random();
  const auto stored = co_await buckets.sessions.put(id.str(), user);
  co_return stored.ok() ? "ok " + id.str() : error_line(stored.status());
}

// The sender chooses the id, so a message that is sent again replaces itself and counts once.
awaitable<std::string> send(const Buckets& buckets, const std::string& sender, std::istream& words) {
  std::string receiver, id, text;
  if (!std::getline(words >> receiver >> id, text)) co_return "error usage: send SESSION TO ID TEXT";
  const auto stored = co_await buckets.inboxes.put(receiver + "/" + id + "@" + sender, sender + ":" + text);
  co_return stored.ok() ? "ok" : error_line(stored.status());
}

awaitable<std::string> list_inbox(const Buckets& buckets, const std::string& user) {
  const ringkv::ScanOptions newest{.prefix = user + "/", .limit = 10, .values = true, .reverse = true};
  const auto page = co_await buckets.inboxes.scan(newest);
  if (!page.ok()) co_return error_line(page.status());
  const ringkv::CountOptions all{.prefix = newest.prefix};
  const auto count = co_await buckets.inboxes.count(all);
  if (!count.ok()) co_return error_line(count.status());
  std::string lines = "ok " + std::to_string(*count);
  for (const ringkv::ScanEntry& entry : page->entries) lines += "\n" + entry.values[0];
  co_return lines;
}

awaitable<std::string> answer(const Buckets& buckets, const std::string& line) {
  std::istringstream words(line);
  std::string verb, argument;
  words >> verb >> argument;
  if (verb == "login") co_return co_await log_in(buckets, argument);
  if (verb == "report") {
    const auto report = co_await buckets.jobs.get("report");
    if (!report.ok()) co_return error_line(report.status());
    co_return report->found() ? "ok " + report->values[0] : "ok";
  }
  if (verb != "send" && verb != "inbox") co_return "error the verbs are login, send, inbox and report";

  const auto session = co_await buckets.sessions.get(argument);
  if (!session.ok()) co_return error_line(session.status());
  if (!session->found()) co_return "error log in first";
  if (verb == "send") co_return co_await send(buckets, session->values[0], words);
  co_return co_await list_inbox(buckets, session->values[0]);
}

awaitable<void> serve(const Buckets& buckets, tcp::socket socket) {
  std::string line;
  co_await asio::async_read_until(socket, asio::dynamic_buffer(line, 64 << 10), '\n', asio::use_awaitable);
  std::string reply = co_await answer(buckets, line);
  reply += '\n';
  co_await asio::async_write(socket, asio::buffer(reply), asio::use_awaitable);
}

awaitable<void> accept_all(const Buckets& buckets, tcp::acceptor& acceptor) {
  while (true) {
    tcp::socket socket = co_await acceptor.async_accept(asio::use_awaitable);
    asio::co_spawn(acceptor.get_executor(), serve(buckets, std::move(socket)), asio::detached);
  }
}

// Only one process runs this at a time. It is cancelled if that process loses the lock.
awaitable<void> report_sessions(const Buckets& buckets, std::string name) {
  asio::steady_timer timer(co_await asio::this_coro::executor);
  while (true) {
    const auto count = co_await buckets.sessions.count();
    if (count.ok()) (void)co_await buckets.jobs.put("report", name + " counts " + std::to_string(*count));
    timer.expires_after(std::chrono::seconds(1));
    co_await timer.async_wait(asio::use_awaitable);
  }
}

ringkv::Status create_buckets(ringkv::Db& db) {
  const std::vector<ringkv::BucketInfo> buckets = {
      {.name = "sessions", .conflict = "lww", .ttl_ms = 3'600'000},
      {.name = "inboxes", .conflict = "lww", .separator = "/"},
      {.name = "jobs", .conflict = "consistent"}};
  for (const ringkv::BucketInfo& bucket : buckets) {
    ringkv::Status status = ringkv::Admin(db, std::chrono::seconds(30)).create_bucket_if_missing(bucket);
    if (!status.ok()) return status;
  }
  return {};
}

// Serves until a signal comes, finishes the open requests, and returns that signal.
int run(ringkv::Db& db, uint16_t port) {
  asio::io_context io;
  const ringkv::AsioStore store(io.get_executor(), db);
  const Buckets buckets{store.bucket("sessions"), store.bucket("inboxes"), store.bucket("jobs")};

  tcp::acceptor acceptor(io, {asio::ip::address_v4::loopback(), port});
  asio::co_spawn(io, accept_all(buckets, acceptor), asio::detached);

  asio::cancellation_signal stop_job;
  const auto job = [&](uint64_t /*fencing_token*/) { return report_sessions(buckets, db.name()); };
  asio::co_spawn(io, buckets.jobs.run_alone("reporter", job),
                 asio::bind_cancellation_slot(stop_job.slot(), asio::detached));

  int received = 0;
  asio::signal_set signals(io, SIGINT, SIGTERM, SIGUSR1);
  signals.async_wait([&](const boost::system::error_code&, int signal) {
    received = signal;
    acceptor.close();
    stop_job.emit(asio::cancellation_type::terminal);
  });
  std::cout << "serving\n" << std::flush;
  io.run();
  return received;
}

int fail(const ringkv::Status& status) {
  std::cerr << status.to_string() << '\n';
  return 1;
}

}  // namespace

int main(int count, char** words) try {
  if (count < 7) return fail(ringkv::invalid_argument("usage: service NAME PORT PEER SEED SEED SEED..."));
  const auto port = static_cast<uint16_t>(std::stoul(words[2]));
  auto opened = ringkv::Db::open({.data_directory = words[1],
                                  .join = {words + 4, words + count},
                                  .name = words[1],
                                  .peer_address = words[3],
                                  .bootstrap_expect = 3});
  if (!opened.ok()) return fail(opened.status());
  ringkv::Db& db = **opened;
  if (const ringkv::Status status = create_buckets(db); !status.ok()) return fail(status);

  // After SIGUSR1 the process goes for good. After the other signals it stays a member, and is expected back.
  if (run(db, port) == SIGUSR1) {
    if (const ringkv::Status status = db.leave(); !status.ok()) return fail(status);
  }
  const ringkv::Status closed = db.close();
  return closed.ok() ? 0 : fail(closed);
} catch (const std::exception& error) {
  return fail(ringkv::unavailable(error.what()));
}
