#include "compiler/formats/artifact/advice.h"

#include "compiler/formats/artifact/shell_words.h"
#include "compiler/support/base/assert.h"
#include "compiler/support/base/decimal.h"
#include "compiler/support/base/text.h"

namespace herdc::artifact {

std::string format_advice(std::string_view format, const std::vector<std::string>& values) {
  std::string text;
  std::size_t next_value = 0;
  bool is_in_command = false;
  while (!format.empty()) {
    if (format.starts_with("{{") || format.starts_with("}}")) {
      text += format.front();
      format.remove_prefix(2);
    } else if (format.starts_with('{')) {
      const auto field = format.substr(1, format.find('}') - 1);
      const auto index = field.empty() ? next_value++ : std::size_t(parse_integer(field).value_or(-1));
      HERDC_ASSERT(index < values.size(), "a field of advice must be empty or an index");
      text += is_in_command ? posix_word(values[index]) : values[index];
      format.remove_prefix(field.size() + 2);
    } else {
      is_in_command ^= format.starts_with('`');
      text += format.front();
      format.remove_prefix(1);
    }
  }
  return text;
}

std::string command_line(const std::vector<std::string>& words) {
  std::vector<std::string> quoted;
  for (const auto& word : words) quoted.push_back(posix_word(word));
  return join(quoted, " ");
}

}  // namespace herdc::artifact
