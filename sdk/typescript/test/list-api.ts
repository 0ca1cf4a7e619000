// Prints the public API of the package in the working directory as lines of a name, a tab and one fact.
// api/typescript.txt keeps those that the docs show.
import assert from 'node:assert/strict';
import { readFileSync } from 'node:fs';
import { posix, resolve } from 'node:path';
import * as ts from 'typescript/ast';
import { API, type Checker } from 'typescript/sync';

type Callable = ts.FunctionDeclaration | ts.MethodDeclaration | ts.MethodSignatureDeclaration | ts.ConstructorDeclaration;

function print(name: string, fact: string): void {
  console.log(`${name}\t${fact.replace(/\s+/g, ' ')}`);
}

function hasModifier(node: ts.Node, word: string): boolean {
  return node.getModifiers()?.some((modifier) => modifier.getText() === word) ?? false;
}

/** Returns the text of a type with `{…}` for each object type, whose members it prints under the given name. */
function outline(name: string, type: ts.Node | undefined): string {
  if (!type) return 'inferred';
  if (ts.isTypeLiteralNode(type)) {
    for (const member of type.members) printMember(name, member);
    return '{…}';
  }
  let text = type.getText();
  type.forEachChild((child) => {
    text = text.replace(child.getText(), () => outline(name, child));
  });
  return text;
}

function overloadsOf(callable: Callable): Callable[] {
  if (ts.isConstructorDeclaration(callable) && ts.isClassDeclaration(callable.parent)) {
    return [...callable.parent.members].filter(ts.isConstructorDeclaration).filter(({ body }) => !body);
  }
  if (!ts.isMethodSignatureDeclaration(callable) || !ts.isInterfaceDeclaration(callable.parent)) return [];
  return [...callable.parent.members]
    .filter(ts.isMethodSignatureDeclaration)
    .filter(({ name }) => name.getText() === callable.name.getText());
}

function printCallable(name: string, callable: Callable): void {
  if (!ts.isConstructorDeclaration(callable)) print(name, `returns ${outline(`${name} result`, callable.type)}`);
  for (const [index, parameter] of callable.parameters.entries()) {
    const argument = `argument ${index + 1}`;
    print(name, `takes ${parameter.dotDotDotToken ? '...' : ''}${argument}: ${outline(`${name} ${argument}`, parameter.type)}`);
    const isOptional = parameter.questionToken || parameter.initializer || parameter.dotDotDotToken;
    if (!isOptional && overloadsOf(callable).every(({ parameters }) => parameters.length > index && !parameters[index]?.questionToken))
      print(name, `must pass ${argument}`);
  }
}

function printMember(owner: string, member: ts.Node): void {
  if (ts.isCallSignatureDeclaration(member)) {
    print(owner, `can be called as ${member.getText()}`);
    return;
  }
  const isMethod = ts.isMethodDeclaration(member) || ts.isMethodSignatureDeclaration(member);
  const isProperty = ts.isPropertyDeclaration(member) || ts.isPropertySignatureDeclaration(member) || ts.isGetAccessorDeclaration(member);
  assert(isMethod || isProperty, `This script cannot describe ${member.getText()} of ${owner}: extend it`);
  if (ts.isPrivateIdentifier(member.name) || hasModifier(member, 'private')) return;
  const key = `${hasModifier(member, 'static') ? 'static ' : ''}${member.name.getText()}`;
  const mark = member.postfixToken?.getText() === '?' ? '?' : '';
  if (isMethod) {
    printCallable(`${owner}.${key}${mark}`, member);
  } else if (member.type && ts.isUnionTypeNode(member.type) && member.type.types.every(ts.isLiteralTypeNode)) {
    for (const word of member.type.types) print(owner, `has ${key}${mark}: can be ${word.getText()}`);
  } else {
    print(owner, `has ${key}${mark}: ${outline(`${owner}.${key}`, member.type)}`);
  }
  if (!mark && /Options\b| argument /.test(owner)) print(owner, `must pass ${key}`);
}

/** Returns the declarations that a name stands for, also through an import or export. */
function declarationsOf(checker: Checker, name: ts.Node): ts.Node[] {
  const symbol = checker.getSymbolAtLocation(name);
  const site = symbol?.declarations[0]?.resolve();
  if (!symbol || !site) return [];
  const isAlias = ts.isImportSpecifier(site) || ts.isExportSpecifier(site);
  return (isAlias ? checker.getAliasedSymbol(symbol) : symbol).declarations.flatMap((handle) => handle.resolve() ?? []);
}

/** Prints the members of a type with those of the interfaces that it extends, so that a member may move between them. */
function printMembers(checker: Checker, name: string, type: ts.ClassDeclaration | ts.InterfaceDeclaration): void {
  for (const parent of type.heritageClauses?.flatMap(({ types }) => [...types]) ?? []) {
    print(name, `extends ${parent.getText()}`);
    for (const node of declarationsOf(checker, ts.isTypeReferenceNode(parent) ? parent.typeName : parent.expression)) {
      if (ts.isInterfaceDeclaration(type) && ts.isInterfaceDeclaration(node)) printMembers(checker, name, node);
    }
  }
  for (const member of type.members) {
    if (!ts.isConstructorDeclaration(member)) printMember(name, member);
  }
}

function printDeclaration(checker: Checker, name: string, node: ts.Node, isValue: boolean): void {
  if (ts.isFunctionDeclaration(node) && isValue) {
    printCallable(name, node);
  } else if (ts.isTypeAliasDeclaration(node)) {
    for (const variant of ts.isUnionTypeNode(node.type) ? node.type.types : [node.type]) {
      const kind = /\bkind:( '[^']+')/.exec(variant.getText())?.[1] ?? '';
      print(name + kind, `can be ${outline(name + kind, variant)}`);
    }
  } else {
    assert(ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node), `This script cannot describe ${name}: extend it`);
    print(name, `is a type${node.typeParameters?.map((variable) => ` <${variable.getText()}>`).join('') ?? ''}`);
    if (isValue && ts.isClassDeclaration(node)) print(name, 'is a class');
    printMembers(checker, name, node);
    for (const member of node.members) {
      const isOffered = isValue && ts.isConstructorDeclaration(member) && !(member.body && overloadsOf(member).length > 0);
      if (isOffered) printCallable(`${name}.constructor`, member);
    }
  }
}

function printModule(api: API, name: string, path: string): void {
  const program = api.createProgram([path], { noLib: true, types: [] });
  const { checker } = program.getProject();
  const file = program.getSourceFile(path);
  const module = file && checker.getSymbolAtLocation(file);
  assert(module, `${path} is not a module`);
  for (const symbol of checker.getExportsOfModule(module)) {
    const site = symbol.declarations[0]?.resolve();
    const isAlias = site !== undefined && ts.isExportSpecifier(site);
    const isTypeOnly = isAlias && (site.isTypeOnly || (site.parent.parent as ts.ExportDeclaration).isTypeOnly);
    for (const handle of (isAlias ? checker.getAliasedSymbol(symbol) : symbol).declarations) {
      const node = handle.resolve();
      assert(node);
      printDeclaration(checker, `${name}.${symbol.name}`, node, !isTypeOnly);
    }
  }
}

const manifest: { name: string; exports: Record<string, { default: string }> } = JSON.parse(readFileSync('package.json', 'utf8'));
const compiler = new API();
try {
  for (const [entry, files] of Object.entries(manifest.exports)) {
    printModule(compiler, posix.join(manifest.name, entry), resolve(files.default.replace(/dist(.*)\.js$/, 'src$1.ts')));
  }
} finally {
  compiler.close();
}
