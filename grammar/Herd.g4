// The grammar of the herd language, over the tokens of compiler/frontend/syntax/tokens.def.
//
// A hand-written scanner produces the tokens and guarantees the following:
// - A single NEWLINE separates two items of a body or two entries of a map. There is none inside ( ), [ ], an
//   interpolation or a comprehension, or next to a binary operator, `then` or `else`.
// - Each top-level declaration is parsed separately, as one `file`.
// - Brackets are balanced.
// The comma between two items on one line is optional here. The AST builder reports it if it is missing.
parser grammar Herd;

options { tokenVocab = HerdTokens; }

file      : ( item | ',' )* EOF ;
body      : '{' ( item | NEWLINE | ',' )* '}' ;

item      : field | block | component | param | binding | use | require | allow | change | remove ;
field     : key ( '=' | '+=' ) expr ;
block     : IDENT key? forClause? ifClause? fromClause? body ;
component : 'component' IDENT IDENT fromClause? body ;
param     : 'param' IDENT ':' type ( '=' expr )? body? ;
binding   : ( 'let' | 'output' ) IDENT '=' expr ;
use       : 'use' STRING ( 'as' IDENT )? ;
require   : 'require' expr ( ':' NEWLINE? expr )? ;
allow     : 'allow' IDENT 'because' STRING ( 'until' STRING )? ;
change    : 'change' ( 'every' IDENT | path ) body ;
remove    : 'remove' path ;

forClause  : 'for' IDENT ( ',' IDENT )? 'in' expr ;
ifClause   : 'if' expr ;
fromClause : 'from' path ;

type : path ( '(' type ( ',' type )* ')' )? | STRING ( '|' STRING )* ;
path : IDENT step* ;
step : '.' IDENT | '[' expr ']' ;
key  : IDENT | stringLiteral ;

stringLiteral : STRING | STRING_HEAD expr ( STRING_MID expr )* STRING_TAIL ;

expr       : ifExpr | orExpr ;
ifExpr     : 'if' expr 'then' expr 'else' expr ;
orExpr     : andExpr ( 'or' andExpr )* ;
andExpr    : notExpr ( 'and' notExpr )* ;
notExpr    : 'not' notExpr | cmpExpr ;
cmpExpr    : rangeExpr ( ( '==' | '!=' | '<' | '<=' | '>' | '>=' | 'in' ) rangeExpr )? ;
rangeExpr  : addExpr ( '..' addExpr )? ;
addExpr    : mulExpr ( ( '+' | '-' ) mulExpr )* ;
mulExpr    : unary ( ( '*' | '/' ) unary )* ;
unary      : '-' unary | access ;
access     : primary step* ;
primary    : literal | stringLiteral | name | call | everyCall | group | list | listFor | map | mapFor ;

literal   : NUMBER | 'true' | 'false' | 'none' ;
name      : IDENT ;
call      : IDENT '(' elements? ')' ;
everyCall : 'every' '(' IDENT ')' ;
group     : '(' expr ')' ;
list      : '[' elements? ']' ;
elements  : expr ( ',' expr )* ','? ;
listFor   : '[' forClause ifClause? ':' expr ']' ;
map       : '{' ( entry | NEWLINE | ',' )* '}' ;
entry     : key '=' expr ;
mapFor    : '{' forClause ifClause? ':' expr '=' expr '}' ;
