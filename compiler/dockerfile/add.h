#pragma once

#include "compiler/dockerfile/arguments.h"
