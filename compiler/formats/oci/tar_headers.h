#pragma once

#include <string_view>

namespace herdc::oci {

/// Returns whether the header blocks of one tar member use only what image builders write: a ustar header,
/// after at most one pax header with standard keys. A header of GNU tar counts if it uses no extension.
///
/// libarchive and Go's archive/tar agree about those. Other keys, such as `GNU.sparse.name` and
/// `SCHILY.acl.access`, change the name or the mode for only one of them. `is_directory` is libarchive's
/// opinion. Source: POSIX.1-2017, `pax`, "ustar Interchange Format" and "pax Extended Header".
bool has_portable_headers(std::string_view blocks, bool is_directory);

}  // namespace herdc::oci
