#include "node/security/member_questions.h"

#include <utility>
#include <variant>

namespace ringkv {

void MemberQuestions::ask(const Member& other, SecurityAction action, Duration patience, Done done) {
  if (!member_.is_up(other.node)) return done(unavailable("it is down"));
  auto on_reply = [alive = std::weak_ptr<bool>(alive_), done = std::move(done)](const ClientReply& reply) {
    if (alive.expired()) return;
    if (const auto* report = get_body_if<SecurityReport>(&reply.body)) return done(*report);
    done(reply.status.ok() ? corruption("its answer lacks the report") : reply.status);
  };
  const Time now = clock_.now();
  const ClientRequest request{ClientSecurity{.action = action, .node = other.name}, patience};
  const Requester requester = doors_.add_call(request, life_.boot(), now, std::move(on_reply));
  life_.forward(life_.arrival(requester, now + patience), {.body = request.body, .timeout = {}}, other.node);
}

}  // namespace ringkv
