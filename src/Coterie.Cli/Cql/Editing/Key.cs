namespace Coterie.Cli.Cql.Editing;

/// <summary>An editing command. <see cref="Keyboard"/> binds keys to these.</summary>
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
