#include "tools/common/help_text.h"

#include <algorithm>
#include <memory>
#include <sstream>
#include <string>
#include <utility>

namespace ringkv::tools {
namespace {

constexpr size_t kHelpColumns = 100;
constexpr size_t kEntryTextColumn = 28;

// Counts the characters of UTF-8 text.
size_t columns_of(const std::string& text) {
  return static_cast<size_t>(
      std::count_if(text.begin(), text.end(), [](unsigned char c) { return (c & 0xC0) != 0x80; }));
}

std::string wrapped(const std::string& text, size_t indent) {
  const std::string margin(indent, ' ');
  std::string lines;
  std::istringstream paragraphs(text);
  for (std::string paragraph; std::getline(paragraphs, paragraph);) {
    std::istringstream words(paragraph);
    std::string line;
    for (std::string word; words >> word;) {
      if (!line.empty() && indent + columns_of(line) + 1 + columns_of(word) > kHelpColumns) {
        lines += margin + line + '\n';
        line.clear();
      }
      line += (line.empty() ? "" : " ") + word;
    }
    lines += margin + line + '\n';
  }
  return lines;
}

std::string summary_of(const std::string& description) {
  return description.substr(0, description.find('\n'));
}

std::string heading_of(const CLI::Option& option) {
  if (option.get_positional()) return option.get_name(true);
  const std::string value = option.get_type_name();
  return option.get_name(false, true) + (value.empty() ? "" : ' ' + value);
}

// The entries of one help page. Each is printed once, in the first section that takes it.
class HelpEntries {
 public:
  void add(std::string name, std::string section, std::string text) {
    entries_.push_back({std::move(name), std::move(section), std::move(text)});
  }

  std::string take_group(const HelpGroup& group) {
    std::string text;
    for (const std::string& name : group.names) text += take(&Entry::name, name);
    return titled(group.title, text);
  }

  std::string take_section(const std::string& section) {
    return titled(section, take(&Entry::section, section));
  }

 private:
  struct Entry {
    std::string name;
    std::string section;
    std::string text;
  };

  static std::string titled(const std::string& title, const std::string& text) {
    return text.empty() ? "" : '\n' + title + ":\n" + text;
  }

  std::string take(std::string Entry::* field, const std::string& value) {
    std::string text;
    for (Entry& entry : entries_) {
      if (entry.*field == value) text += std::exchange(entry.text, "");
    }
    return text;
  }

  std::vector<Entry> entries_;
};

class HelpText : public CLI::Formatter {
 public:
  explicit HelpText(std::vector<HelpGroup> groups) : groups_(std::move(groups)) {
    label("OPTIONS", "FLAG…");
    label("SUBCOMMAND", "VERB");
  }

  std::string make_help(const CLI::App* app, std::string name, CLI::AppFormatMode mode) const override {
    std::string usage = make_usage(app, std::move(name));
    const bool stands_alone = app->get_parent() != nullptr && app->get_require_subcommand_max() == 0;
    if (!stands_alone) usage = CLI::detail::find_and_replace(usage, "[VERB]", "VERB");
    HelpEntries entries = entries_of(*app, mode);
    std::string text = help_paragraphs(as_sentences(app->get_description())) + '\n' + usage;
    text += entries.take_section("Arguments");
    for (const HelpGroup& group : groups_) text += entries.take_group(group);
    text += entries.take_section("Verbs");
    text += entries.take_section("Flags");
    return text + '\n' + make_footer(app);
  }

  std::string make_option_usage(const CLI::Option* option) const override {
    const std::string name = make_option_name(option, true);
    if (option->get_group() == kAfterDashes) return "-- " + name;
    return option->get_group() == kMayBeMissing ? '[' + name + ']' : name;
  }

 private:
  // A summary is written for a list, and so has no full stop.
  static std::string as_sentences(std::string description) {
    const std::string summary = summary_of(description);
    if (!summary.empty() && !summary.ends_with('.')) description.insert(summary.size(), ".");
    return description;
  }

  static HelpEntries entries_of(const CLI::App& app, CLI::AppFormatMode mode) {
    const bool brief = app.get_help_all_ptr() != nullptr && mode != CLI::AppFormatMode::All;
    HelpEntries entries;
    for (const CLI::Option* option : app.get_options()) {
      const std::string& description = option->get_description();
      entries.add(option->get_name(), option->get_positional() ? "Arguments" : "Flags",
                  help_entry(heading_of(*option), brief ? summary_of(description) : description));
    }
    for (const CLI::App* verb : app.get_subcommands([](const CLI::App*) { return true; }))
      entries.add(verb->get_name(), "Verbs",
                  help_entry(verb->get_name(), summary_of(verb->get_description())));
    return entries;
  }

  std::vector<HelpGroup> groups_;
};

}  // namespace

void set_help_text(CLI::App& app, const std::vector<HelpGroup>& groups) {
  app.formatter(std::make_shared<HelpText>(groups));
  if (CLI::Option* help = app.get_help_ptr()) help->description("Print this help and exit");
  for (CLI::App* verb : app.get_subcommands([](CLI::App*) { return true; })) set_help_text(*verb, {});
}

std::string help_paragraphs(const std::string& text) { return wrapped(text, 0); }

std::string help_entry(const std::string& name, const std::string& text) {
  const std::string heading = "  " + name;
  std::string lines = wrapped(text, kEntryTextColumn);
  if (lines.empty() || columns_of(heading) + 2 > kEntryTextColumn) return heading + '\n' + lines;
  return lines.replace(0, columns_of(heading), heading);
}

std::string help_of_flag(const CLI::Option& flag) {
  return help_entry(heading_of(flag), flag.get_description());
}

}  // namespace ringkv::tools
