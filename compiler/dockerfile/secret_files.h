#pragma once

#include "compiler/dockerfile/secrets.h"
