// A store that records its requests and answers each of them at once, with what a function returns.
#pragma once

#include <functional>
#include <utility>
#include <vector>

#include "base/requests/client_message.h"
#include "ringkv/store.h"

namespace ringkv {

class ScriptedStore final : public Store {
 public:
  using Script = std::function<ClientReply(const ClientRequest&)>;

  explicit ScriptedStore(Script script) : script_(std::move(script)) {}
  // Gives these replies in order, and then the last one again.
  explicit ScriptedStore(std::vector<ClientReply> replies)
      : script_([replies = std::move(replies), next = size_t{0}](const ClientRequest&) mutable {
          return next < replies.size() ? replies[next++] : replies.back();
        }) {}

  template <class Body>
  const Body& request(size_t number) const {
    return get_body<Body>(asked.at(number).body);
  }

  std::vector<ClientRequest> asked;

 private:
  void submit(ClientRequest request, std::function<void(ClientReply)> done) override {
    asked.push_back(std::move(request));
    done(script_(asked.back()));
  }

  Script script_;
};

}  // namespace ringkv
