// Lets a scenario decide which messages between nodes arrive, and when. Nodes are named by their digits, so
// "13" is the group of n1 and n3.
//
// Gossip and forwarded requests pass by themselves, so the nodes take each other for reachable. The messages
// of puts, gets and register rounds are held, and those of anti-entropy are lost, unless the scenario lets
// them pass.
#pragma once

#include <functional>
#include <string>
#include <string_view>
#include <utility>
#include <vector>

#include "base/text.h"
#include "tools/simulation/machines/simulated_network.h"

namespace ringkv::simulation {

struct Letter {
  char from = 0;
  char to = 0;
  FrameType type{};
  std::string bytes;
  std::function<void()> send;
};
using Letters = std::vector<Letter>;
using LetterFilter = std::function<bool(const Letter&)>;

inline LetterFilter of_type(FrameType type) {
  return [type](const Letter& letter) { return letter.type == type; };
}

inline bool is_in(std::string_view group, char node) { return group.find(node) != std::string_view::npos; }

class ScriptedMail {
 public:
  // What passes at present.
  struct Openings {
    std::string rounds = {};        // the group within which puts, gets and register rounds pass
    std::string anti_entropy = {};  // the same for anti-entropy
    LetterFilter hold = nullptr;    // These letters are held even within their group.
  };

  void watch(SimulatedNetwork& network) {
    network.set_interceptor([this](const SimulatedNetwork::Way& way, const Frame& frame,
                                   const std::function<void()>& release) {
      return take({way.from.back(), way.to.back(), frame.type, cat(frame.message, frame.values), release});
    });
  }

  // Also sends the held letters that may pass now.
  void open(Openings openings) {
    openings_ = std::move(openings);
    deliver(take_held([this](const Letter& letter) { return is_open_for(letter) && !is_to_hold(letter); }));
  }
  void close() { openings_ = {}; }

  // The letters arrive only if the caller delivers them. Without a filter, all are taken.
  Letters take_held(const LetterFilter& is_wanted = nullptr) {
    Letters taken;
    for (Letter& letter : std::exchange(held_, {}))
      (!is_wanted || is_wanted(letter) ? taken : held_).push_back(std::move(letter));
    return taken;
  }
  void lose_held(const LetterFilter& is_lost = nullptr) { take_held(is_lost); }
  void replace_held(Letters letters) { held_ = std::move(letters); }
  static void deliver(const Letters& letters) {
    for (const Letter& letter : letters) letter.send();
  }

  bool separates(char one, char other) const { return is_in(isolated, one) != is_in(isolated, other); }

  // Each of these three can lose any letter but a greeting.
  std::string isolated;              // Nothing passes between this group and the other nodes.
  LetterFilter unprobed = nullptr;   // ScriptedRing sets it to mislead its forwarder.
  LetterFilter also_lost = nullptr;  // The scenario sets it.

 private:
  static bool is_of_anti_entropy(FrameType type) {
    return type >= FrameType::kRoundCompare && type <= FrameType::kRangesTaken;
  }
  static bool is_of_round(FrameType type) {
    return (type >= FrameType::kReplicaPut && type <= FrameType::kReplicaGetReply) ||
           (type >= FrameType::kRegisterPrepare && type <= FrameType::kRegisterReadReply) ||
           type == FrameType::kRunPut;
  }

  bool is_lost(const Letter& letter) const {
    return separates(letter.from, letter.to) || (unprobed && unprobed(letter)) ||
           (also_lost && also_lost(letter));
  }
  bool is_open_for(const Letter& letter) const {
    const std::string& group = is_of_round(letter.type) ? openings_.rounds : openings_.anti_entropy;
    return is_in(group, letter.from) && is_in(group, letter.to);
  }
  bool is_to_hold(const Letter& letter) const { return openings_.hold && openings_.hold(letter); }

  bool take(Letter letter) {
    const bool is_greeting = letter.type < FrameType::kProbe;
    if (is_greeting) return false;
    if (is_lost(letter)) return true;
    if (!is_of_round(letter.type) && !is_of_anti_entropy(letter.type)) return false;
    const bool is_open = is_open_for(letter);
    if (is_open && !is_to_hold(letter)) return false;
    if (is_open || is_of_round(letter.type)) held_.push_back(std::move(letter));
    return true;
  }

  Openings openings_;
  Letters held_;
};

}  // namespace ringkv::simulation
