namespace Coterie.Cli.Cql.Editing;

/// <summary>What a key does in the editor. <see cref="Keyboard"/> has the bindings.</summary>
internal enum KeyAction
{
    None,
    Insert,
    Enter,
    Complete,
    Left,
    Right,
    WordLeft,
    WordRight,
    Home,
    End,
    Up,
    Down,
    Backspace,
    Delete,
    DeleteOrExit,
    CutToHome,
    CutToEnd,
    CutToSpace,
    CutWordLeft,
    CutWordRight,
    Yank,
    Search,
    AbortSearch,
    ClearScreen,
    Interrupt,
    EndOfInput,
}

/// <param name="Text">The typed or pasted text, for <see cref="KeyAction.Insert"/>.</param>
internal readonly record struct Key(KeyAction Action, string Text = "");
