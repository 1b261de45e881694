// Prints the public API of the package in the directory of the first argument, one fact on each line, for
// sdk/compare-api. It reads the sources, with src/generated.

import { readFileSync } from "node:fs";
import ts from "typescript";

const root = process.argv[2];
const index = `${root}/src/index.ts`;
const { config } = ts.readConfigFile(`${root}/tsconfig.json`, ts.sys.readFile);
const program = ts.createProgram([index], ts.parseJsonConfigFileContent(config, ts.sys, root).options);
const checker = program.getTypeChecker();

const isOwn = (symbol) => symbol.declarations?.some((node) => !node.getSourceFile().fileName.includes("node_modules"));
const isOptional = (symbol) => Boolean(symbol.flags & ts.SymbolFlags.Optional);
// Loose<T> is a union with T, so a parameter of that type takes all that it took as T. So does T & Tagged, which
// adds an optional field. So do T & AsReader, and the marks of ack with their optional mainRead. So does a
// union with RevisionById.
const textOf = (type) =>
  checker
    .typeToString(type, undefined, ts.TypeFormatFlags.NoTruncation)
    .replace(/ \| RevisionById\b/, "")
    .replace(/\bLoose<(\w+)>/g, "$1")
    .replace(/\((\w+) & AsReader\)| & AsReader\b/, "$1")
    .replace(/ mainRead\?: [^;]+;/, "")
    .replace(/\((Pick<[^>]+>) & Tagged\)| & Tagged\b/g, "$1");
const withoutComments = ts.createPrinter({ removeComments: true });

function* membersOf(name, type) {
  for (const member of checker.getPropertiesOfType(type)) {
    if (!isOwn(member) || member.name.startsWith("#")) continue;
    yield `${name}.${member.name}${isOptional(member) ? "?" : ""}: ${textOf(checker.getTypeOfSymbol(member))}`;
  }
}

function* linesOf(name, symbol) {
  const { Class, Interface, Enum, TypeAlias, Value } = ts.SymbolFlags;
  const declared = checker.getDeclaredTypeOfSymbol(symbol);
  if (symbol.flags & (Class | Interface)) {
    yield* membersOf(name, declared);
    yield* declared.getBaseTypes().map((base) => `${name} extends ${base.symbol.name}`);
  }
  // The generated messages get new fields with the protocol, and programs make them with `create`.
  if (symbol.flags & Interface && !name.startsWith("pb.")) {
    const required = checker.getPropertiesOfType(declared).filter((member) => !isOptional(member));
    yield `${name} requires ${required.map((member) => member.name).sort()}`;
  }
  if (symbol.flags & TypeAlias && !name.startsWith("pb.")) {
    const [node] = symbol.declarations;
    yield withoutComments.printNode(ts.EmitHint.Unspecified, node, node.getSourceFile()).replace(/\s+/g, " ");
  }
  if (!(symbol.flags & Value)) return;
  const type = checker.getTypeOfSymbol(symbol);
  yield `${name} is a value`;
  yield* type.getConstructSignatures().map((signature) => `new ${name}${checker.signatureToString(signature)}`);
  yield* type.getCallSignatures().map((signature) => `${name}${checker.signatureToString(signature)}`);
  if (symbol.flags & (Class | Enum)) yield* membersOf(`static ${name}`, type);
}

function* exportsOf(prefix, module) {
  for (const exported of checker.getExportsOfModule(module)) {
    const symbol = exported.flags & ts.SymbolFlags.Alias ? checker.getAliasedSymbol(exported) : exported;
    const name = prefix + exported.name;
    yield name;
    yield* symbol.flags & ts.SymbolFlags.ValueModule ? exportsOf(`${name}.`, symbol) : linesOf(name, symbol);
  }
}

const { name, engines, exports } = JSON.parse(readFileSync(`${root}/package.json`, "utf8"));
console.log(`the package ${name} runs on Node.js ${engines.node}`);
for (const path of Object.keys(exports)) console.log(`the package exports ${path}`);
console.log([...exportsOf("", checker.getSymbolAtLocation(program.getSourceFile(index)))].join("\n"));
