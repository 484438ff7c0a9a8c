#include "compiler/model/validation/reported_name.h"

#include "compiler/support/base/regex.h"

namespace herdc {

bool has_syntax(const std::string& text, NameSyntax syntax) {
  // None starts with `-`, so none can be taken for an option.
  static const Regex name(R"(|-|\w[\w.-]{0,254})"), reference(R"(|-|[\w/:[][\w.:/@+=[\]-]*)"),
      path(R"(/[^[:cntrl:]]*)");
  switch (syntax) {
    case NameSyntax::name:
      return name.matches(text);
    case NameSyntax::reference:
      return reference.matches(text);
    case NameSyntax::volume:
      return name.matches(text) || path.matches(text);
    case NameSyntax::resource:
      return reference.matches(text) || path.matches(text);
  }
  HERDC_UNREACHABLE("each syntax has a pattern");
}

}  // namespace herdc
