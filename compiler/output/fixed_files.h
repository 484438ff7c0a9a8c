#pragma once

#include <array>
#include <string_view>

namespace herdc::output {

/// The generated files whose contents are the same in every project, as patterns of gitattributes(5).
inline constexpr auto fixed_files = std::to_array<std::string_view>({
    "runtime/**",
    "images/*/std/**",
    "machines/deploy.sh",
    "ansible/ansible.cfg",
    "ansible/begin.yml",
    "ansible/end.yml",
    "ansible/roles/**",
    "nomad/keys.sh",
    "pxe/install/*.jq",
    "pxe/install/*.sh",
});

}  // namespace herdc::output
